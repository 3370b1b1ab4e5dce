using Akka.Actor;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>The dependencies of a node. Tests and the simulation replace some of them.</summary>
internal sealed record RaftNodeOptions
{
    public required RaftSettings Settings { get; init; }

    /// <summary>The canonical <c>host:port</c> of the node's ActorSystem.</summary>
    public required string Address { get; init; }

    /// <summary>The application's <see cref="RaftStateMachine"/>.</summary>
    public required Props Machine { get; init; }

    /// <summary>A <see cref="Journals.TermJournal"/>.</summary>
    public required Props TermJournal { get; init; }

    /// <summary>A <see cref="Journals.LogJournal"/>.</summary>
    public required Props LogJournal { get; init; }

    public Props? SnapshotStore { get; init; }

    public MachineLiveness? Liveness { get; init; }

    /// <inheritdoc cref="Client.OwnReplica" />
    public Client.OwnReplica? Replica { get; init; }

    public bool HasSnapshotFiles { get; init; }

    public string SnapshotPath { get; init; } = "";

    public required IPayloadCodec Codec { get; init; }

    /// <summary>Resolves the node at a <c>host:port</c>.</summary>
    public required Func<string, ICanTell> NodeAt { get; init; }

    /// <summary>Closes the connection to an address; the next message opens another one.</summary>
    public Action<string> Reconnect { get; init; } = _ => { };

    /// <inheritdoc cref="Transport.PeerConnections.TrafficWith" />
    public Func<string, long?> TrafficWith { get; init; } = _ => null;

    /// <inheritdoc cref="PeerLinks.ReconnectAfter" />
    public TimeSpan ReconnectAfter { get; init; }

    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>64 random bits.</summary>
    public required Func<ulong> Entropy { get; init; }

    /// <summary>Measures the heap and the disk. It is called often, on the node's thread.</summary>
    public Func<RaftResources> Resources { get; init; } = () => RaftResources.Unknown;

    /// <inheritdoc cref="RaftStatus.PlainPeers" />
    public Func<IReadOnlyList<string>> PlainPeers { get; init; } = () => [];

    public INodeObserver? Observer { get; init; }

    public IOutboxSender Outbox { get; init; } = new OutboxHandlers();

    public IReadOnlyList<ProjectionSource> Projections { get; init; } = [];

    /// <inheritdoc cref="StartMachine.Services" />
    public IServiceProvider? Services { get; init; }

    /// <summary>Recent events. Shared with <see cref="StoppedNode"/>, which answers after a stop.</summary>
    public NodeActivity Activity { get; init; } = new();

    /// <summary>Records the running handler, to name it after a crash. Null without a data folder.</summary>
    public StateMachine.HandlerMarker? Marker { get; init; }

    /// <summary>Stores address changes that an operator made while there was no leader.</summary>
    public AddressFile? Addresses { get; init; }

    /// <summary>Begins a pass that verifies the write-ahead log; null if the journals are elsewhere.</summary>
    public Func<WalScrub>? BeginScrub { get; init; }

    /// <summary>Corruption that was found, and is being rewritten, when the folder was opened.</summary>
    public NodeFault? FoundAtOpen { get; init; }

    /// <inheritdoc cref="RaftBootstrapStatus.OtherGroups" />
    public Func<IReadOnlyList<GroupId>> OtherGroups { get; init; } = () => [];

    public ContactDiscovery? Discovery { get; init; }

    public LeaderCensus Census { get; init; } = new();

    public ProcessRehearsals Rehearsals { get; init; } = new();

    public JournalClaim Claim { get; init; } = new();

    /// <summary>Sends heartbeats for the process's idle groups; null if this node is never quiescent.</summary>
    public HeartbeatCoalescer? Heartbeats { get; init; }

    /// <summary>Reports the end of a leader's process; null if this node always waits for the timeout.</summary>
    public ProcessWatch? Processes { get; init; }

    /// <inheritdoc cref="CoreOptions.ArchiveBytes" />
    public long ArchiveBytes { get; init; }

    /// <summary>The highest format that the node announces it can read.</summary>
    public int HighestFormat { get; init; } = Formats.Newest;

    public required string DataPath { get; init; }
}
