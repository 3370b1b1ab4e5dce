using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Dispatch;
using Akka.Event;
using Microsoft.Extensions.Logging;
using HostLevel = Microsoft.Extensions.Logging.LogLevel;
using LogLevel = Akka.Event.LogLevel;

namespace AkkaRaft.Hosting.Logs;

/// <summary>
/// Passes Akka's log to the host. Akka.Hosting's own logger has one category for all, so no filter can distinguish
/// Akka.Remote from a node, and repeats level, time and thread in each message.
/// </summary>
internal sealed class HostLogger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    // Loggers start before the ActorSystem's extensions.
    readonly ILoggerFactory _loggers = Context.System.Settings.Setup.Get<DependencyResolverSetup>().Value
        .DependencyResolver.GetService<ILoggerFactory>();

    public HostLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(Log);
    }

    void Log(LogEvent logged)
    {
        var text = TextOf(logged);
        var level = ConnectionNoise.Is(logged, text) ? HostLevel.Debug : logged.LogLevel() switch
        {
            LogLevel.DebugLevel => HostLevel.Debug,
            LogLevel.InfoLevel => HostLevel.Information,
            LogLevel.WarningLevel => HostLevel.Warning,
            _ => HostLevel.Error,
        };
        var logger = _loggers.CreateLogger(logged.LogClass ?? typeof(ActorSystem));
        if (logger.IsEnabled(level))
            logger.Log(level, default, PropertiesOf(logged), logged.Cause, (_, _) => $"[{SourceOf(logged)}] {text}");
    }

    // The path distinguishes groups and actors; the address before it is the same in every line.
    static string SourceOf(LogEvent logged) =>
        logged.LogSource.StartsWith("akka", StringComparison.Ordinal)
        && logged.LogSource.Split('/', 4) is [_, "", _, var path] ? $"/{path}" : logged.LogSource;

    static string TextOf(LogEvent logged)
    {
        try
        {
            return $"{logged.Message}";
        }
        catch (FormatException)
        {
            return logged.GetTemplate();
        }
    }

    // The structured properties, under the names that Akka.Hosting's OpenTelemetry processor reads.
    static List<KeyValuePair<string, object>> PropertiesOf(LogEvent logged)
    {
        List<KeyValuePair<string, object>> all = [new("LogSource", logged.LogSource)];
        if (logged.TryGetProperties(out var named) && named is not null) all.AddRange(named);
        if (logged.ActivityContext is { } trace)
        {
            all.Add(new("Akka.TraceId", trace.TraceId));
            all.Add(new("Akka.SpanId", trace.SpanId));
            all.Add(new("Akka.TraceFlags", (int)trace.TraceFlags));
        }

        return all;
    }
}
