using Akka.Actor;
using AkkaRaft.Backups;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Archive;

/// <summary>
/// Applies archived entries to a base backup, and writes the result as a backup. The entries are not restored as a log,
/// because their configurations would take effect in the new cluster.
/// </summary>
internal sealed class Fold(ActorSystem system, Props? props, IBackupStore store, ArchiveCatalog catalog,
    RaftFoldOptions options)
{
    /// <summary>Ends the refusal of a command that threw without a failure record.</summary>
    public const string IfGroupStalled = "If this is that build, the group had stalled before it could record the "
        + "failure, and --accept-changed-replay gives the state that it had.";

    const int PieceBytes = 256 * 1024;

    /// <summary>A healthy leader that stays for this long after a command has recorded whether it failed.</summary>
    /// <remarks>
    /// One whose machine hangs, or whose followers' machines do, still commits entries, and may lose its term without
    /// the record. That log looks like one in which the command succeeded and was acknowledged. A later state check
    /// cannot decide either, since the write may have been overwritten. So the fold refuses, and the operator decides.
    /// </remarks>
    static readonly TimeSpan RecordedWithin = TimeSpan.FromSeconds(10);

    /// <exception cref="UnusableFileException">The base or a segment is missing or corrupt.</exception>
    public async Task<RaftFoldResult> Run(Restorable range, long index, BackupTarget target,
        CancellationToken cancellation)
    {
        var start = range.Bases.Last(backup => backup.Index <= index);
        if (index > start.Index && props is null)
            throw new RaftBackupException($"The entries after index {start.Index} need the group's state machine. "
                + "Nothing was written. Let the service do it: dotnet SERVICE.dll akkaraft fold ... For a group of "
                + "AkkaRaft.Coordination or AkkaRaft.Persistence, give --machine.", RaftBackupFailure.NotReplayable);
        var scratch = PrivateFiles.CreateFolder(target.Name + ".scratch");
        try
        {
            // The target's lock keeps other folds out, so these are the remains of an interrupted one.
            foreach (var file in scratch.GetFiles()) file.Delete();
            using var backup = await Download(start, scratch.FullName, cancellation).NoContext();
            if (index == start.Index)
            {
                var content = backup.Content().ToAsyncEnumerable();
                return new(await Write(backup.Header, content, target, cancellation).NoContext(), start.Name, []);
            }

            List<SegmentName> chain = [.. catalog.RunsOf(range.Range.Chain).SelectMany(run => run.Segments)];
            var guide = await ReplayGuide.Read(store, chain, start.Index, index, cancellation).NoContext();
            using var machine = new FoldMachine(system, props!, options, scratch.FullName, guide);
            await machine.Restore(backup, Reporter("loading the backup", start.Header.Snapshot.Length, cancellation))
                .NoContext();
            var report = Reporter("applying entries", index - start.Index, cancellation);
            await foreach (var entries in range.Run!.Read(start.Index + 1, index, cancellation).NoContext())
            {
                machine.Apply(entries);
                report(entries.Count);
            }

            List<string> warnings = machine.Unverified is { } unverified ? [unverified] : [];
            foreach (var thrown in machine.Unrecorded)
                warnings.Add(await Judge(thrown, range.Run, cancellation).NoContext());
            var (snapshot, pieces) = await machine.Capture(cancellation).NoContext();
            var now = RaftSetup.Of(system).TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();
            var header = backup.Header with
            {
                Snapshot = snapshot, LastTime = machine.LastTime, MadeAt = DateTimeOffset.FromUnixTimeMilliseconds(now),
                Library = BackupHeader.ThisLibrary,
            };
            return new(await Write(header, pieces, target, cancellation).NoContext(), start.Name, warnings);
        }
        finally
        {
            FileErrors.Try(() => scratch.Delete(recursive: true));
        }
    }

    /// <returns>A warning, if the command may have failed in the group too.</returns>
    async Task<string> Judge(ThrownCommand thrown, SegmentRun run, CancellationToken cancellation)
    {
        var (entry, type, cause, failure) = thrown;
        var what = $"The handler of {type} threw at index {entry.Index}, and the log does not record that the command "
            + $"failed: {cause.Message.TrimEnd('.')}.";
        var time = (entry.Time + RecordedWithin).ToUnixTimeMilliseconds();
        if (!options.AcceptChangedReplay && failure.Effect == FailureEffect.Unrecorded
            && run.Segments.FirstOrDefault(segment => segment.LastTime >= time) is { } later
            && (await run.Read(later, cancellation).NoContext()).Any(next =>
                next.Term == entry.Term && next.Moment.Clock - entry.Moment.Clock >= RecordedWithin))
            throw new RaftBackupException($"{what} {FoldMachine.UseOriginalBuild} {IfGroupStalled}",
                RaftBackupFailure.NotReplayable);
        return $"{what} That is expected during a stall, just before a failover or the archive's end, and of a state "
            + "in fields. Otherwise this build lacks writes: fold with the one that ran then.";
    }

    async Task<BackupFile> Download(BaseBackup start, string scratch, CancellationToken cancellation)
    {
        try
        {
            var source = await StoredFile.Open(store, start.Name, cancellation).NoContext();
            await using var closing = source.NoContext();
            if (source is FileStream local) return BackupFile.Open(local.Name, cancellation);
            var (path, length) = (Path.Combine(scratch, start.Name), start.Header.Snapshot.Length);
            var report = Reporter("downloading the backup", length, cancellation);
            using (var copy = PrivateFiles.Create(path))
            {
                await source.CopyToAsync(new SinkStream((bytes, _) =>
                {
                    report(bytes.Length);
                    return copy.WriteAsync(bytes, cancellation);
                }), PieceBytes, cancellation).NoContext();
            }

            return BackupFile.Open(path, cancellation);
        }
        catch (Exception cause) when (cause is FileNotFoundException
            or RaftBackupException { Failure: not RaftBackupFailure.Unreadable })
        {
            throw new UnusableFileException(start.Name, cause.Message);
        }
    }

    async Task<RaftBackup> Write(BackupHeader header, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces,
        BackupTarget target, CancellationToken cancellation)
    {
        var report = Reporter("writing the backup", header.Snapshot.Length, cancellation);
        try
        {
            using var writer = new BackupWriter(target.Begin()!, header);
            await writer.Begin(cancellation).NoContext();
            await foreach (var piece in pieces.NoContext())
            {
                await writer.Add(piece, cancellation).NoContext();
                report(piece.Length);
            }

            return await writer.End(cancellation).NoContext()
                ?? throw new IOException("The state does not read back from the scratch folder as it was written");
        }
        catch (Exception cause) when (cause is IOException or InvalidDataException)
        {
            throw BackupTarget.NotWritten(target.Name, cause);
        }
    }

    // The result takes the amount of each piece of work.
    Action<long> Reporter(string step, long total, CancellationToken cancellation)
    {
        var done = 0L;
        options.Progress?.Report(new RaftFoldProgress(step, 0, total));
        return amount =>
        {
            cancellation.ThrowIfCancellationRequested();
            options.Progress?.Report(new RaftFoldProgress(step, done = Math.Min(total, done + amount), total));
        };
    }
}
