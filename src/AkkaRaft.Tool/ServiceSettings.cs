using Akka.Configuration;
using AkkaRaft.Hosting.Reading;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Tool;

/// <summary>Reads a service's appsettings.json as its host does, with the environment's file and variables.</summary>
static class ServiceSettings
{
    /// <summary>Appended to the error about a missing setting.</summary>
    public const string Hint = " The tool reads appsettings.json and its own environment, not that of a running "
        + "service: export the service's Raft__ variables, or DOTNET_ENVIRONMENT=Development for a development node.";

    const string Stem = "appsettings";

    static readonly string[] NodeKeys = ["akka.raft.members", "akka.raft.node-id", "akka.raft.client.contact-points"];

    // A command reads the settings several times.
    static bool s_hasAssumedDevelopment;

    /// <summary>The working folder's file. It need not exist, since variables may supply all settings.</summary>
    public static FileInfo Here => new($"{Stem}.json");

    public static bool Is(FileInfo file) => file.Name.StartsWith(Stem, StringComparison.OrdinalIgnoreCase)
        && file.Extension.Equals(".json", StringComparison.OrdinalIgnoreCase);

    /// <param name="file">The main file, or that of an environment beside it.</param>
    /// <exception cref="FormatException">A file or a setting is unusable.</exception>
    public static Config Read(FileInfo file) => Load(file).Hocon;

    /// <summary>The setting <c>Secret</c>; null if there is none.</summary>
    /// <inheritdoc cref="Read(FileInfo)" path="/param|/exception" />
    public static string? SecretIn(FileInfo file) => Load(file).Secret;

    static (Config Hocon, string? Secret) Load(FileInfo file)
    {
        var folder = file.DirectoryName!;
        var environment = Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT");
        try
        {
            if (file.Name != Here.Name) return Load(folder, file.Name);
            var settings = Load(folder, FileOf(environment ?? Environments.Production));
            if (environment is not null || NodeKeys.Any(settings.Hocon.HasPath) || !IsInDevelopment(folder))
                return settings;
            if (!Interlocked.Exchange(ref s_hasAssumedDevelopment, true))
                StderrLogger.Say("The settings name no nodes, so the Development environment is assumed. For another "
                    + "cluster, export the service's Raft__ variables, or set DOTNET_ENVIRONMENT.");
            return Load(folder, FileOf(Environments.Development));
        }
        catch (Exception unusable) when (unusable is InvalidDataException or FormatException or IOException
            or UnauthorizedAccessException)
        {
            var cause = unusable.GetBaseException();
            throw new FormatException($"--config {file}: the service's settings cannot be read, and nothing was done. "
                + (cause == unusable ? unusable.Message : $"{unusable.Message} {cause.Message}"), unusable);
        }
    }

    static (Config Hocon, string? Secret) Load(string folder, string ofEnvironment)
    {
        var sources = new ConfigurationBuilder();
        foreach (var path in new[] { Here.Name, ofEnvironment }.Select(name => Path.Combine(folder, name)))
        {
            if (File.Exists(path)) sources.AddJsonFile(path);
        }

        var isDevelopment = ofEnvironment.Equals(FileOf(Environments.Development), StringComparison.OrdinalIgnoreCase);
        var all = sources.AddEnvironmentVariables().Build();
        return (AppSettings.ToHocon(all, isDevelopment ? folder : null), AppSettings.SecretOf(all));
    }

    static string FileOf(string environment) => $"{Stem}.{environment}.json";

    /// <summary>
    /// The absence of nodes in the settings does not imply development: a deployed service may get them from variables
    /// that this shell lacks. But a deployed service has neither a launch profile, which is not published, nor the data
    /// of a development node.
    /// </summary>
    static bool IsInDevelopment(string folder)
    {
        var profiles = Path.Combine(folder, "Properties", "launchSettings.json");
        var data = new DirectoryInfo(Path.Combine(folder, SingleNode.DataDir));
        return (File.Exists(profiles)
                && File.ReadAllText(profiles).Contains($"\"{Environments.Development}\"", StringComparison.Ordinal))
            || (data.Exists && data.EnumerateDirectories().Any());
    }
}
