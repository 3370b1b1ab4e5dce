using System.Globalization;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Benchmarks.Workers;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>
/// On 127.0.0.1, with our nodes' settings. <c>RoundTrip</c>: 256 bytes, one at a time. <c>Stream</c>: frames of 64 KiB,
/// each answered by a byte.
/// </summary>
internal sealed record RemoteFloor(FloorFigures RoundTrip, FloorFigures Stream)
{
    public const string Peer = "peer";
    public const string Sender = "sender";

    public const int FrameBytes = 64 * 1024;

    /// <summary>With eight Akka.Remote still waits for answers; more than this is no faster.</summary>
    public const int FramesInFlight = 32;

    public double MegabytesPerSecond => Stream.PerSecond * FrameBytes / 1e6;

    public static async Task<RemoteFloor> Measure(string folder, FloorTime time) =>
        new(await To(RemotePeer.Echo, LoadRequest.ValueBytes, 1, folder, time),
            await To(RemotePeer.Sink, FrameBytes, FramesInFlight, folder, time));

    public static Task<WorkerProcess> StartSender(string folder, string address, string actor, int bytes) =>
        FloorProcesses.Start(folder, Sender, address, actor, bytes.ToString(CultureInfo.InvariantCulture));

    static async Task<FloorFigures> To(string actor, int bytes, int inFlight, string folder, FloorTime time)
    {
        var address = RemotePeer.FreeAddress();
        await using var peer = await FloorProcesses.Start(folder, Peer, address);
        await using var sender = await StartSender(folder, address, actor, bytes);
        return await FloorProcesses.Measure([sender], time, inFlight);
    }
}

/// <summary>One actor sends back what it gets, one answers with a byte, one is silent.</summary>
internal static class RemotePeer
{
    public const string Echo = "echo";
    public const string Sink = "sink";
    public const string Silent = "silent";

    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);

    public static string FreeAddress() =>
        string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{FreePorts.InARow(1)}");

    /// <summary>Associates itself with <paramref name="other"/>.</summary>
    public static async Task<int> Serve(string address, string? other)
    {
        using var system = ActorSystem.Create(RaftHocon.SystemName, RaftHocon.Node(address));
        system.ActorOf(Props.Create(() => new EchoActor()), Echo);
        system.ActorOf(Props.Create(() => new SinkActor()), Sink);
        system.ActorOf(Props.Create(() => new SilentActor()), Silent);
        if (other is not null) await Find(system, other, Echo);
        await WorkerProgram.Serve(null);
        return 0;
    }

    public static async Task<IActorRef> Find(ActorSystem system, string address, string actor) =>
        await system.ActorSelection($"akka.tcp://{RaftHocon.SystemName}@{address}/user/{actor}").ResolveOne(s_patience);

    sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }

    sealed class SinkActor : UntypedActor
    {
        static readonly byte[] s_answer = [1];

        protected override void OnReceive(object message) => Sender.Tell(s_answer);
    }

    sealed class SilentActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}

/// <summary>A send is done when its answer is there.</summary>
internal static class RemoteSender
{
    public static async Task<int> Serve(string address, string actor, int bytes)
    {
        using var system = ActorSystem.Create(RaftHocon.SystemName, RaftHocon.Client);
        var target = await RemotePeer.Find(system, address, actor);
        var payload = new byte[bytes];
        Random.Shared.NextBytes(payload);
        var sender = system.ActorOf(Props.Create(() => new SenderActor(target, payload)));
        await WorkerProgram.Serve(new Repeated(() =>
        {
            var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            sender.Tell(done);
            return done.Task;
        }));
        return 0;
    }

    sealed class SenderActor(IActorRef target, byte[] payload) : UntypedActor
    {
        // An actor's answers come in the order of its messages.
        readonly Queue<TaskCompletionSource> _waiting = new();

        protected override void OnReceive(object message)
        {
            if (message is TaskCompletionSource done)
            {
                _waiting.Enqueue(done);
                target.Tell(payload);
            }
            else
            {
                _waiting.Dequeue().SetResult();
            }
        }
    }
}
