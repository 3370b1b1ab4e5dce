using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Contenders.Today;
using AkkaRaft.Benchmarks.Load;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>
/// What plain Akka.Remote and Akka.Persistence.Sql allocate for a replicated write in the leader's process
/// (GC.GetTotalAllocatedBytes). A message goes to each of two processes, one of them sends it back in place of the
/// client's, and PersistAsync stores an event in SQLite. All are the same bare byte array.
/// The next write begins when both are done. <c>OfMany</c> is per value.
/// </summary>
internal sealed record AllocationFloor(double One, double OfMany)
{
    public const string Leader = "stock-leader";

    public const int ManyValues = 100;

    public static async Task<AllocationFloor> Measure(string folder, FloorTime time) =>
        new(await ForEach(1, folder, time), await ForEach(ManyValues, folder, time));

    /// <summary>Per value. <paramref name="time"/> is in whole seconds.</summary>
    public static async Task<double> ForEach(int values, string folder, FloorTime time)
    {
        var data = Path.Combine(folder, Guid.NewGuid().ToString("n"));
        var (first, second) = (RemotePeer.FreeAddress(), RemotePeer.FreeAddress());
        await using var one = await FloorProcesses.Start(folder, RemoteFloor.Peer, first);
        await using var other = await FloorProcesses.Start(folder, RemoteFloor.Peer, second);
        try
        {
            var allocated = await FloorProcesses.Answer<Allocated>(folder, Leader, time.WarmUp + time.Measured,
                [data, first, second, .. new[] { values * LoadRequest.ValueBytes, (int)time.WarmUp.TotalSeconds,
                (int)time.Measured.TotalSeconds }.Select(number => number.ToString(CultureInfo.InvariantCulture))]);
            return (double)allocated.Bytes / allocated.Writes / values;
        }
        finally
        {
            Directory.Delete(data, recursive: true);
        }
    }
}

internal sealed record Allocated(long Writes, long Bytes);

internal static class StockLeader
{
    const string Journal = "akka.persistence.journal.sql";

    public static async Task<int> Run(string folder, string first, string second, int bytes, TimeSpan warmUp,
        TimeSpan measured)
    {
        TodayHocon.CreateSqlite(folder);
        // A cloned connection would compute its mapping for each write.
        using var system = ActorSystem.Create(RaftHocon.SystemName,
            ConfigurationFactory.ParseString($"{Journal}.use-clone-connection = off")
                .WithFallback(TodayHocon.Sqlite(folder)).WithFallback(RaftHocon.Client));
        var (echo, silent) = (await RemotePeer.Find(system, first, RemotePeer.Echo),
            await RemotePeer.Find(system, second, RemotePeer.Silent));
        var done = new TaskCompletionSource<Allocated>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create(() =>
            new LeaderActor(Journal, echo, silent, bytes, warmUp, measured, done)));
        var allocated = await done.Task;
        await system.Terminate();
        await Console.Out.WriteLineAsync(JsonSerializer.Serialize(allocated));
        return 0;
    }

    sealed class LeaderActor : UntypedPersistentActor
    {
        readonly IActorRef _echo;
        readonly IActorRef _silent;
        readonly byte[] _payload;
        readonly TimeSpan _warmUp;
        readonly TimeSpan _measured;
        readonly TaskCompletionSource<Allocated> _done;
        readonly long _begun = Stopwatch.GetTimestamp();

        int _missing;
        long _writes;
        (long Writes, long Bytes)? _before;

        public LeaderActor(string journal, IActorRef echo, IActorRef silent, int bytes, TimeSpan warmUp,
            TimeSpan measured, TaskCompletionSource<Allocated> done)
        {
            JournalPluginId = journal;
            SnapshotPluginId = "akka.persistence.no-snapshot-store";
            (_echo, _silent, _warmUp, _measured, _done) = (echo, silent, warmUp, measured, done);
            _payload = new byte[bytes];
            Random.Shared.NextBytes(_payload);
        }

        public override string PersistenceId => "stock";

        public override Recovery Recovery => new(SnapshotSelectionCriteria.None);

        protected override void OnRecover(object message)
        {
            if (message is RecoveryCompleted) Begin();
        }

        protected override void OnCommand(object message) => Part();

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            _done.TrySetException(cause);

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            _done.TrySetException(cause);

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            _done.TrySetException(reason);

        void Begin()
        {
            _missing = 2;
            _echo.Tell(_payload);
            _silent.Tell(_payload);
            PersistAsync(_payload, _ => Part());
        }

        void Part()
        {
            if (--_missing > 0) return;
            _writes++;
            var time = Stopwatch.GetElapsedTime(_begun);
            if (_before is null && time >= _warmUp) _before = (_writes, GC.GetTotalAllocatedBytes(precise: true));
            if (_before is { } before && time >= _warmUp + _measured)
                _done.TrySetResult(new Allocated(_writes - before.Writes,
                    GC.GetTotalAllocatedBytes(precise: true) - before.Bytes));
            else Begin();
        }
    }
}
