using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Replaces Akka's threads, clocks, mailboxes and transports by the simulation's.</summary>
internal static class HostConfig
{
    public const string SystemName = "sim";

    public const int MaxFrameSize = 128_000;

    const string Executor = "AkkaRaft.TestKit.Kernel.SimulationExecutorConfigurator, AkkaRaft.TestKit";
    const string OneAtATime = $$"""{ type = Dispatcher, executor = "{{Executor}}", throughput = 1 }""";
    const string Mailbox = "AkkaRaft.TestKit.Kernel.SimulationMailbox, AkkaRaft.TestKit";

    static readonly string[] Dispatchers =
    [
        "akka.actor.default-dispatcher", "akka.actor.internal-dispatcher", "akka.actor.default-blocking-io-dispatcher",
        "akka.actor.synchronized-dispatcher", "akka.actor.raft-dispatcher", "akka.actor.task-dispatcher",
        "akka.actor.default-fork-join-dispatcher", "akka.io.pinned-dispatcher",
        "akka.remote.default-remote-dispatcher", "akka.remote.backoff-remote-dispatcher",
        "akka.persistence.dispatchers.default-plugin-dispatcher",
        "akka.persistence.dispatchers.default-replay-dispatcher",
        "akka.persistence.dispatchers.default-stream-dispatcher",
    ];

    // Parsing is most of a boot. One per thread: reading a Config changes its caches.
    [ThreadStatic]
    static BootstrapSetup? _parsed;

    public static BootstrapSetup Bootstrap => _parsed ??= BootstrapSetup.Create().WithConfig(Parse());

    static Config Parse() => ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = INFO
          loggers = ["AkkaRaft.TestKit.Kernel.SimulationLogger, AkkaRaft.TestKit"]
          stdout-logger-class = "AkkaRaft.TestKit.Kernel.SimulationLogger, AkkaRaft.TestKit"
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          scheduler.implementation = "AkkaRaft.TestKit.Kernel.SimulationScheduler, AkkaRaft.TestKit"
          coordinated-shutdown { run-by-clr-shutdown-hook = off, run-by-actor-system-terminate = off, exit-clr = off }
          actor {
            provider = "AkkaRaft.TestKit.Network.SimulatedProvider, AkkaRaft.TestKit"
            default-mailbox.mailbox-type = "{{Mailbox}}"
            mailbox {
              unbounded-queue-based.mailbox-type = "{{Mailbox}}"
              unbounded-deque-based.mailbox-type = "{{Mailbox}}"
            }
          }
          remote.dot-netty.tcp.maximum-frame-size = {{MaxFrameSize}}b
        }
        {{string.Join('\n', Dispatchers.Select(path => $"{path} {OneAtATime}"))}}
        {{Storage.SimulatedStorage.Hocon}}
        """).WithFallback(Raft.RemotingConfig()).WithFallback(RaftSettings.ReferenceConfig);
}
