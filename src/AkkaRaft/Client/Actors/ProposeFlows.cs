using Akka;
using Akka.Actor;
using Akka.Streams.Dsl;

namespace AkkaRaft.Client;

/// <summary>Streams of commands. They go through a client's <see cref="GroupProxy"/>, which keeps the order.</summary>
internal static class ProposeFlows
{
    public static Flow<TCommand, RaftResult<TResult>, NotUsed> OfResults<TCommand, TResult>(
        Func<Task<RaftClient>> client, int parallelism) where TCommand : notnull =>
        Of<TCommand, RaftResult<TResult>>(client, parallelism, async (to, command) =>
        {
            var (value, index, answerer) = await Send(to, new WithIndex(command, typeof(TResult))).NoContext();
            return DataClient.Typed<TResult>(value, new StateAnswer(null, index, answerer));
        });

    public static Flow<TCommand, TCommand, NotUsed> OfCommands<TCommand>(Func<Task<RaftClient>> client,
        int parallelism) where TCommand : notnull => Of<TCommand, TCommand>(client, parallelism, async (to, command) =>
        {
            try
            {
                await Send(to, new WithIndex(command, typeof(object))).NoContext();
            }
            catch (ResultUnavailableException)
            {
                // The command was applied, and the stream does not want its result.
            }

            return command;
        });

    // Two stages, because commands that waited for the client side by side would go on in any order.
    static Flow<TCommand, TOut, NotUsed> Of<TCommand, TOut>(Func<Task<RaftClient>> client, int parallelism,
        Func<RaftClient, TCommand, Task<TOut>> send)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(parallelism);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(parallelism, GroupProxy.Window);
        return Flow.Create<TCommand>()
            .Via(new OrderedCalls<TCommand, (RaftClient Client, TCommand Command)>(1,
                async command => (await client().NoContext(), command)))
            .Via(new OrderedCalls<(RaftClient Client, TCommand Command), TOut>(parallelism,
                next => send(next.Client, next.Command)));
    }

    static async Task<RaftResult<object?>> Send(RaftClient client, WithIndex command)
    {
        var (proxy, stopped) = client.Channel.Proxy;
        try
        {
            return await proxy.Ask<RaftResult<object?>>(command, Timeout.InfiniteTimeSpan, stopped).NoContext();
        }
        catch (OperationCanceledException) when (stopped.IsCancellationRequested)
        {
            // The proxy has answered each message that it took from its mailbox, so this one was not sent.
            throw ClientErrors.Closed();
        }
    }
}
