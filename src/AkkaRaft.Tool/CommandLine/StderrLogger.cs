using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>
/// Writes the log to stderr, one line per event. Above debug level it prints only AkkaRaft's events and Akka's warnings
/// and errors, except those about connections, which the node reports itself.
/// </summary>
public sealed class StderrLogger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    const int MaxCauses = 8;

    static readonly Lock Gate = new();
    static readonly Queue<string> Held = new();
    static bool Holding;

    readonly StrangerFilter _strangers = new();

    /// <summary>Created by Akka.</summary>
    public StderrLogger()
    {
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(Log);
    }

    static bool IsVerbose => Context.System.Settings.LogLevel == "DEBUG";

    /// <summary>Buffers log lines, so that a failed start can print its error alone.</summary>
    public static void Hold()
    {
        lock (Gate) Holding = true;
    }

    /// <summary>Writes the buffered lines, and stops buffering.</summary>
    public static void Release()
    {
        lock (Gate)
        {
            Holding = false;
            while (Held.TryDequeue(out var line)) Console.Error.WriteLine(line);
        }
    }

    /// <summary>Writes one line to stderr.</summary>
    public static void Say(string line)
    {
        lock (Gate) Console.Error.WriteLine(OneLine(line));
    }

    /// <summary>The text without line breaks, and with escapes for other control characters.</summary>
    public static string OneLine(string text) =>
        PrintedText.Lines(string.Join(' ', text.Split((char[])['\r', '\n'],
            StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)));

    /// <summary>The messages of an exception and its causes, without repetitions.</summary>
    public static string Causes(Exception problem)
    {
        ArgumentNullException.ThrowIfNull(problem);
        var text = $"{problem.GetType().Name}: {problem.Message}";
        foreach (var cause in NodeConfig.Causes(problem).Skip(1).Take(MaxCauses))
        {
            if (!text.Contains(cause.Message, StringComparison.Ordinal))
                text += $", because of {cause.GetType().Name}: {cause.Message}";
        }

        return text;
    }

    void Log(LogEvent e)
    {
        if (IsVerbose) Write(OneLine(Format(e)));
        else if (IsRelevant(e) && _strangers.Filtered(Format(e)) is { } line) Write(OneLine(line));
    }

    static bool IsRelevant(LogEvent e)
    {
        if (e.LogClass?.FullName?.StartsWith("AkkaRaft.", StringComparison.Ordinal) == true) return true;
        return e.LogLevel() >= LogLevel.WarningLevel && !IsAboutConnections(e) && !IsAboutClosing(e);
    }

    // Akka's DotNetty transport sometimes logs this at shutdown, after the result.
    static bool IsAboutClosing(LogEvent e) =>
        $"{e.Message}".StartsWith("Unable to REMOVE channel", StringComparison.Ordinal);

    // Akka.Remote warns at each retry, and logs a connection's end as an error.
    static bool IsAboutConnections(LogEvent e) =>
        (e.LogSource.StartsWith("remoting", StringComparison.Ordinal)
            || e.LogSource.Contains("/system/endpointManager", StringComparison.Ordinal))
        && (e.LogLevel() == LogLevel.WarningLevel
            || e.Cause?.GetType().Namespace?.StartsWith("Akka.Remote", StringComparison.Ordinal) == true);

    static string Format(LogEvent e)
    {
        var level = e.LogLevel() switch
        {
            LogLevel.DebugLevel => "DEBUG",
            LogLevel.InfoLevel => "INFO",
            LogLevel.WarningLevel => "WARNING",
            _ => "ERROR",
        };
        var source = IsVerbose ? $"[{e.LogSource}] " : "";
        var cause = e.Cause is null ? "" : IsVerbose ? $" {e.Cause}" : $" ({Causes(e.Cause)})";
        return string.Create(CultureInfo.InvariantCulture,
            $"{e.Timestamp.ToUniversalTime():yyyy-MM-ddTHH:mm:ss.fffZ} {level} {source}{e.Message}{cause}");
    }

    static void Write(string line)
    {
        lock (Gate)
        {
            if (Holding) Held.Enqueue(line);
            else Console.Error.WriteLine(line);
        }
    }
}

/// <summary>Replaces Akka's logger to stdout, which is for results.</summary>
public sealed class NoLogger : MinimalLogger
{
    /// <inheritdoc />
    protected override void Log(object message)
    {
    }
}
