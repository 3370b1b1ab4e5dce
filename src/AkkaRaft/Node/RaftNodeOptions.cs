using Akka.Actor;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>Tests and the simulation replace some of a node's parts.</summary>
internal sealed record RaftNodeOptions
{
    public required RaftSettings Settings { get; init; }

    /// <summary>The canonical <c>host:port</c> of the node's ActorSystem.</summary>
    public required string Address { get; init; }

    public required Props Machine { get; init; }

    public required Props TermJournal { get; init; }

    public required Props LogJournal { get; init; }

    public Props? SnapshotStore { get; init; }

    public bool HasSnapshotFiles { get; init; }

    public string SnapshotPath { get; init; } = "";

    public required IPayloadCodec Codec { get; init; }

    /// <summary>By <c>host:port</c>.</summary>
    public required Func<string, ICanTell> NodeAt { get; init; }

    /// <summary>Closes the connection to an address; the next message opens another one.</summary>
    public Action<string> Reconnect { get; init; } = _ => { };

    /// <inheritdoc cref="PeerLinks.ReconnectAfter" />
    public TimeSpan ReconnectAfter { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>64 random bits.</summary>
    public required Func<ulong> Entropy { get; init; }

    public INodeObserver? Observer { get; init; }

    public IOutboxSender Outbox { get; init; } = new OutboxHandlers();

    /// <summary>Whoever answers for the node when it has stopped has it, too.</summary>
    public NodeActivity Activity { get; init; } = new();

    /// <summary>Null without a data folder.</summary>
    public StateMachine.HandlerMarker? Marker { get; init; }

    /// <summary>Moves of members while there was no leader.</summary>
    public AddressFile? Addresses { get; init; }

    /// <summary>Null unless the journals are in the write-ahead log.</summary>
    public Func<LogScrub>? BeginScrub { get; init; }

    /// <summary>What was corrupt, and is written again, when the node's folder was opened.</summary>
    public NodeFault? FoundAtOpen { get; init; }

    /// <inheritdoc cref="RaftBootstrapStatus.OtherGroups" />
    public Func<IReadOnlyList<GroupId>> OtherGroups { get; init; } = () => [];

    public ContactDiscovery? Discovery { get; init; }

    public JournalClaim Claim { get; init; } = new();

    /// <summary>Null for a node that never rests.</summary>
    public HeartbeatCoalescer? Heartbeats { get; init; }

    /// <summary>The newest format that the node says it reads.</summary>
    public int HighestFormat { get; init; } = Formats.Newest;

    public required string DataPath { get; init; }
}
