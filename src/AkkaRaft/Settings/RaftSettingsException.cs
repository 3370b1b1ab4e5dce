using Akka.Configuration;

namespace AkkaRaft;

/// <summary>The settings cannot be used. Nothing was started or written.</summary>
public sealed class RaftSettingsException : ConfigurationException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="what">The first line of the message.</param>
    /// <param name="errors">All errors, each with its HOCON key, its value and what is allowed.</param>
    public RaftSettingsException(string what, IReadOnlyList<string> errors)
        : base(string.Join(Environment.NewLine + "  - ", [what, .. errors]))
    {
        Errors = errors;
    }

    /// <summary>All errors; never empty.</summary>
    public IReadOnlyList<string> Errors { get; }
}
