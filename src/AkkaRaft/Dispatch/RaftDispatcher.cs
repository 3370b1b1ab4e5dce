using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;

namespace AkkaRaft.Dispatch;

/// <summary>
/// An Akka dispatcher that runs on a <see cref="WorkerPool"/>. Akka's own dispatchers wake a thread for each message to
/// an empty mailbox, and their idle threads spin; on few cores that costs more than the work itself
/// (docs/internals/speed.md).
/// </summary>
/// <remarks>In HOCON: <c>type</c>, <c>throughput</c>, <c>threads</c> (16), <c>patience</c> (1ms).</remarks>
internal sealed class RaftDispatcher : MessageDispatcherConfigurator
{
    public const string Id = "akka.actor.raft-dispatcher";

    readonly WorkerPoolDispatcher _dispatcher;

    public RaftDispatcher(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites)
    {
        var (id, threads) = (config.GetString("id"), config.GetInt("threads", 16));
        if (threads < 1)
            throw new ConfigurationException($"{id}.threads = {threads}: without a thread none of its actors would "
                + "ever run. At least 1; 16 by default.");
        var factory = new WorkerPoolFactory(threads, config.GetTimeSpan("patience", TimeSpan.FromMilliseconds(1)),
            prerequisites.Scheduler.Advanced);
        _dispatcher = new WorkerPoolDispatcher(this, id, config.GetInt("throughput"), factory,
            config.GetTimeSpan("shutdown-timeout", TimeSpan.FromSeconds(1)));
    }

    public override MessageDispatcher Dispatcher() => _dispatcher;

    /// <summary>Assigns this dispatcher, unless the props already name one.</summary>
    public static Props Run(Props props) =>
        props.Deploy.Dispatcher == Deploy.NoDispatcherGiven ? props.WithDispatcher(Id) : props;

    /// <summary>The dispatcher's current pool; null if it is of another kind, or has had no actor yet.</summary>
    public static WorkerPool? ThreadsOf(MessageDispatcher dispatcher) =>
        (dispatcher as WorkerPoolDispatcher)?.Factory.Latest;

    sealed class WorkerPoolDispatcher(MessageDispatcherConfigurator configurator, string id, int throughput,
        WorkerPoolFactory factory, TimeSpan shutdownTimeout)
        : Dispatcher(configurator, id, throughput, null, factory, shutdownTimeout)
    {
        public WorkerPoolFactory Factory => factory;
    }

    // Akka shuts the pool down after a time without actors, and later asks for a new one.
    sealed class WorkerPoolFactory(int threads, TimeSpan patience, IAdvancedScheduler scheduler)
        : ExecutorServiceFactory
    {
        public WorkerPool? Latest { get; private set; }

        public override ExecutorService Produce(string id)
        {
            Latest = new WorkerPool(id, threads, patience);
            Latest.StartWatchdog(scheduler);
            return Latest;
        }
    }
}
