using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>The values of <c>--log</c>.</summary>
public static class LogLevelText
{
    /// <summary>Reads a level.</summary>
    /// <exception cref="FormatException">There is no such level; the message lists all.</exception>
    public static LogLevel Parse(string text) => text switch
    {
        "debug" => LogLevel.DebugLevel,
        "info" => LogLevel.InfoLevel,
        "warning" => LogLevel.WarningLevel,
        _ => throw new FormatException($"\"{text}\" is not a log level. The levels are debug, info, warning."),
    };
}
