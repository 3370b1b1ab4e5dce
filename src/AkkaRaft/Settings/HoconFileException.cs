using Akka.Configuration;

namespace AkkaRaft;

/// <summary>A configuration file cannot be used.</summary>
public sealed class HoconFileException : ConfigurationException
{
    /// <summary>Creates the exception.</summary>
    /// <param name="path">The file, as the caller named it.</param>
    /// <param name="why">The error and its line, without a final period.</param>
    public HoconFileException(string path, string why)
        : base($"{path} cannot be used: {string.Concat(why.Where(c => !char.IsControl(c)))}.")
    {
        Path = path;
    }

    /// <summary>The file, as the caller named it.</summary>
    public string Path { get; }
}
