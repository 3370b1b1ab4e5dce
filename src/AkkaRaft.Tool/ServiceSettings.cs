using Akka.Configuration;
using AkkaRaft.Hosting.Reading;
using Microsoft.Extensions.Configuration;

namespace AkkaRaft.Tool;

/// <summary>A service's appsettings.json, read as its host does: with the environment's file and variables.</summary>
static class ServiceSettings
{
    const string Stem = "appsettings";

    /// <summary>That of the working folder. It need not exist: variables may say everything.</summary>
    public static FileInfo Here => new($"{Stem}.json");

    public static bool Is(FileInfo file) => file.Name.StartsWith(Stem, StringComparison.OrdinalIgnoreCase)
        && file.Extension.Equals(".json", StringComparison.OrdinalIgnoreCase);

    /// <param name="file">The main file, or that of an environment beside it.</param>
    /// <exception cref="FormatException">A file or a setting is unusable.</exception>
    public static Config Read(FileInfo file)
    {
        var environment = Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Production";
        var second = file.Name == Here.Name ? $"{Stem}.{environment}.json" : file.Name;
        try
        {
            var sources = new ConfigurationBuilder();
            foreach (var path in new[] { Here.Name, second }.Select(name => Path.Combine(file.DirectoryName!, name)))
            {
                if (File.Exists(path)) sources.AddJsonFile(path);
            }

            return AppSettings.ToHocon(sources.AddEnvironmentVariables().Build());
        }
        catch (Exception unusable) when (unusable is InvalidDataException or FormatException or IOException
            or UnauthorizedAccessException)
        {
            var cause = unusable.GetBaseException();
            throw new FormatException($"--config {file}: the service's settings cannot be read, and nothing was done. "
                + (cause == unusable ? unusable.Message : $"{unusable.Message} {cause.Message}"), unusable);
        }
    }
}
