using Akka.Event;

namespace AkkaRaft.Persistence.Tests.Support;

internal static class Warnings
{
    public const string On = "akka { loglevel = WARNING, loggers = [] }\n";

    public static Task<string> Next(ActorSystem system, string part)
    {
        var found = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.EventStream.Subscribe<Warning>(system.ActorOf(Props.Create(() => new Listener(part, found))));
        return found.Task.WaitAsync(Entity.Patience);
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(string part, TaskCompletionSource<string> found) => Receive<Warning>(warning =>
        {
            if ($"{warning.Message}".Contains(part)) found.TrySetResult($"{warning.Message}");
        });
    }
}
