using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using Akka.Configuration;
using AkkaRaft.Backups;
using AkkaRaft.Node;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Archive;

/// <summary>The application's state machine during a fold. It applies entries as a replica does.</summary>
internal sealed class FoldMachine : IDisposable
{
    /// <summary>A setting that shows that a system has the serializers of Akka.Remote.</summary>
    public const string OfRemoting = "akka.actor.serializers.primitive";

    public const string UseOriginalBuild =
        "Nothing was written. Fold with the build of the application that ran at that time.";

    const int MaxEntriesAtOnce = 1024;

    readonly RaftFoldOptions _options;
    readonly ReplayGuide _guide;
    readonly MachineCodec _codec;
    readonly HostedMachine _hosted;
    readonly ScratchState _scratch;

    SnapshotMeta _at = new(EntryId.Zero, Configuration.Empty);

    public FoldMachine(ActorSystem system, Props props, RaftFoldOptions options, string scratch, ReplayGuide guide)
    {
        AddSerializersOfNode(system);
        var types = PayloadTypes.Get(system);
        types.Register([.. options.Settings.PayloadTypeNames.Select(PayloadTypes.TypeNamed)]);
        (_options, _guide, _codec) = (options, guide, new MachineCodec(types));
        _hosted = new HostedMachine(system, () => (RaftStateMachine)props.NewActor(), new StartMachine(_codec)
        {
            FailsCommands = options.Settings.OnHandlerError == RaftHandlerError.FailCommand,
            TablesOnDisk = options.Settings.TableStore == RaftTableStore.Disk,
        });
        _hosted.SuspendMailbox();
        _scratch = new ScratchState(scratch);
    }

    public DateTimeOffset LastTime { get; private set; }

    /// <summary>Why the last state check does not vouch for the state; null if it does, or there was none.</summary>
    public string? Unverified { get; private set; }

    /// <summary>
    /// Commands that threw since that check, although no entry records that: the first of each term and effect. A
    /// failure in fields is never recorded, so it must not hide one that follows their migration to tables.
    /// </summary>
    public List<ThrownCommand> Unrecorded { get; } = [];

    public static RaftBackupException NotReplayable(string what, Exception? cause = null) =>
        new($"{what} {UseOriginalBuild}", RaftBackupFailure.NotReplayable, cause);

    /// <summary>Lets a system without a node read and write payloads as a node does.</summary>
    public static void AddSerializersOfNode(ActorSystem system)
    {
        // A node has Akka.Remote, whose settings bind serializers to numbers, texts and Protobuf messages.
        if (!system.Settings.Config.HasPath(OfRemoting))
            system.Settings.InjectTopLevelFallback(
                ConfigurationFactory.FromResource<Akka.Remote.RemoteSettings>("Akka.Remote.Configuration.Remote.conf"));
        RegisteredSerializers.Ensure(system);
    }

    public async Task Restore(BackupFile backup, Action<long> onRead)
    {
        _at = backup.Header.Snapshot.Meta;
        if (!_hosted.Started.TakesSnapshots) throw NotReplayable($"{_hosted.Machine.GetType()} takes no snapshots.");
        var tables = _hosted.Machine.Replica.Disk is null ? null : _scratch.Import(backup, onRead);
        using var pieces = backup.Content().Select(piece =>
        {
            onRead(piece.Length);
            return piece;
        }).GetEnumerator();
        var reader = SnapshotReader.Of(backup.Header.Snapshot, pieces, tables);
        try
        {
            await _hosted.Run(replica => replica.Restore(reader, _at.Last)).NoContext();
        }
        catch (Exception cause) when (cause is not (OperationCanceledException or RaftBackupException))
        {
            throw NotReplayable($"{_hosted.Machine.GetType()} cannot restore the backup at index {_at.Last.Index}: "
                + $"{cause.Message.TrimEnd('.')}.", cause);
        }
    }

    public void Apply(ArraySegment<LogEntry> entries)
    {
        foreach (var batch in entries.Select(Annotated).Chunk(MaxEntriesAtOnce))
        {
            // A batch ends at the check, whose capture is hashed before the next flush.
            var end = Array.FindIndex(batch, next => !next.IsCheckOver) + 1;
            if (end > 0) Apply(batch[..end]);
            if (end < batch.Length) Apply(batch[end..]);
        }
    }

    /// <summary>The state after the last entry. Its pieces can be read until this is disposed of.</summary>
    [SuppressMessage("Design", "CA1031", Justification = "The application's snapshot code may throw anything.")]
    public async Task<(StoredSnapshot, IAsyncEnumerable<ReadOnlyMemory<byte>>)> Capture(CancellationToken cancellation)
    {
        try
        {
            return await _scratch.Save(_hosted.Run(replica => replica.Capture(_at)), cancellation).NoContext();
        }
        catch (Exception cause) when (cause is not (OperationCanceledException or IOException))
        {
            throw NotReplayable($"{_hosted.Machine.GetType()} cannot take a snapshot: {cause.Message}", cause);
        }
    }

    public void Dispose()
    {
        _hosted.Dispose();
        _scratch.Dispose();
    }

    CommittedEntry Annotated(LogEntry entry) => new(entry, WantsResult: false)
    {
        Recorded = _guide.Failures.GetValueOrDefault(entry.Index),
        IsCheckOver = entry.Index != _guide.Check?.Status.CheckedAt,
    };

    void Apply(CommittedEntry[] batch)
    {
        var replica = _hosted.Machine.Replica;
        var output = _hosted.Run(own => own.Entries.Apply(batch));
        if (replica.Disk?.Fault is { } unreadable) throw new IOException(unreadable.Message, unreadable);
        if (output.Fault is { } fault)
            throw NotReplayable(fault is StateMachineFailedException { InnerException: var cause } failed
                ? $"{_hosted.Machine.GetType()} cannot apply entry {failed.Entry.Index}, {failed.CommandType}"
                    + (cause is null ? "." : $": {cause.Message.TrimEnd('.')}.")
                : $"{fault.Message}.", fault);
        foreach (var thrown in output.Commands.Thrown)
        {
            if (Unrecorded is not [.., var last] || last.Entry.Term != thrown.Entry.Term
                || last.Failure.Effect != thrown.Failure.Effect) Unrecorded.Add(thrown);
        }

        if (output.Captured is { } captured) Verify(captured, _guide.Check!.Digest!);

        LastTime = batch[^1].Entry.Time;
        var change = batch.Select(one => one.Entry).OfType<ConfigurationEntry>().LastOrDefault();
        _at = new SnapshotMeta(batch[^1].Entry.Id, change?.Configuration ?? _at.Configuration)
            { Moment = batch[^1].Entry.Moment };
        if (replica.HasTables && replica.Disk?.BufferedBytes > ScratchState.MaxBufferedBytes)
            _scratch.Flush(replica.Capture(_at));
        replica.Disk?.EndReads();
    }

    void Verify(CapturedState captured, StateDigest expected)
    {
        var types = new MachineTypes(_hosted.Started, _codec);
        var index = captured.Check.Index;
        if (captured.State is not { } state
            || DeterministicReplica.ContractsOf(state, _hosted.Machine.GetType(), types) != expected.Contracts)
        {
            Unverified = $"The state was not compared with the group's at index {index}, because this build "
                + $"{captured.WhyNone ?? "has other types"}. An edited handler would go unnoticed.";
            return;
        }

        var found = Digester.Slices(new DigestReply(default, DigestRange.All(captured.Check)), state, _codec).Last()!;
        if ((found.Rows, found.Hashes[0]) == (expected.Rows, expected.Hash))
        {
            Unrecorded.Clear();
            return;
        }

        Unverified = $"At index {index} the state differs from the one that the group had. The likely cause is a "
            + "command handler that was edited since, without a new Version.";
        if (!_options.AcceptChangedReplay)
            throw NotReplayable($"{Unverified} With --accept-changed-replay the fold would continue.");
    }
}
