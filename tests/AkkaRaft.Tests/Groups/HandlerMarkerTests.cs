using Akka.Event;

namespace AkkaRaft.Tests.Groups;

public sealed class HandlerMarkerTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>The handler copies the marker, as a crash of the process would leave it.</summary>
    [Fact]
    public async Task The_start_after_a_crash_in_a_handler_names_its_entry()
    {
        await using var cluster = new LocalCluster(1);
        var (marker, copy) = (Path.Combine(cluster.FolderOf(1), "running"), cluster.FileNamed("copy"));
        var client = await cluster.StartAll<Crashing>();
        var index = (await client.ProposeDetailed(new Overflow(marker, copy), Patience)).Index;

        foreach (var (level, who) in new[]
            { (LogLevel.WarningLevel, "its previous process"), (LogLevel.ErrorLevel, "its last two processes") })
        {
            await cluster.Stop(1);
            File.Move(copy, marker);
            var system = cluster.NewSystem(1);
            var logged = new TaskCompletionSource<LogEvent>(TaskCreationOptions.RunContinuationsAsynchronously);
            system.EventStream.Subscribe(system.ActorOf(Props.Create<Listener>(logged)), level.ClassFor());
            var group = Raft.Get(system).Start(Props.Create<Crashing>(), RaftSettings.Create(system));

            $"{(await logged.Task.WaitAsync(Patience)).Message}"
                .ShouldContain($"{who} ended in the handler of command {typeof(Overflow)} at index {index}.");
            await group.Query<int>(new HowMany(), timeout: Patience);
        }
    }

    [Theory, InlineData(0), InlineData(5), InlineData(5000)]
    public void A_corrupt_marker_is_ignored(int length)
    {
        var path = Path.GetTempFileName();
        File.WriteAllBytes(path, [.. Enumerable.Repeat((byte)0xFF, length)]);

        using var marker = new AkkaRaft.StateMachine.HandlerMarker(path, build: 1);

        marker.LastCrash.ShouldBeNull();
    }

    [Fact]
    public void Two_crashes_in_a_row_while_rows_are_decoded_end_the_audit_for_that_build()
    {
        var path = Path.GetTempFileName();

        bool[] fatal = [Run(1, true), Run(1, false), Run(1, true), Run(1, true), Run(1, false), Run(1, false)];

        fatal.ShouldBe([false, false, false, false, true, true]);
        Run(2, false).ShouldBeFalse();
        File.Delete(path);

        bool Run(long build, bool endsInAudit)
        {
            using var marker = new AkkaRaft.StateMachine.HandlerMarker(path, build) { IsKept = true };
            if (endsInAudit) marker.WriteAudit(isDecoding: true);
            return marker.IsAuditFatal;
        }
    }

    public sealed record Overflow(string Marker, string Copy) : IRaftCommand<bool>;

    public sealed class Crashing : RaftStateMachine
    {
        public Crashing()
        {
            Command((Overflow overflow) =>
            {
                File.Copy(overflow.Marker, overflow.Copy, overwrite: true);
                return true;
            });
            Query((HowMany _) => 0);
        }
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(TaskCompletionSource<LogEvent> logged) => Receive<LogEvent>(one =>
        {
            if ($"{one.Message}".Contains(" ended in ", StringComparison.Ordinal)) logged.TrySetResult(one);
        });
    }
}
