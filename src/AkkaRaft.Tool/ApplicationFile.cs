using System.CommandLine.Parsing;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using AkkaRaft.Hosting.Reading;

namespace AkkaRaft.Tool;

/// <summary>
/// Reads the application's configuration file (<c>--config</c>). Its actors, serializers and loggers are ignored,
/// because the tool does not have their types.
/// </summary>
static class ApplicationFile
{
    /// <summary>Without a file or a cluster name, a command uses the appsettings.json of the working folder.</summary>
    public static FileInfo? Of(FileInfo? named, bool namesCluster) =>
        named ?? (namesCluster ? null : ServiceSettings.Here);

    /// <summary>A client's configuration. <paramref name="ours"/> takes precedence over the file.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static Config ForClient(Config ours, FileInfo? file)
    {
        if (file is null) return ours;
        var theirs = Parts(ConfigFile.ReadAny(file), "remote", "raft");
        // A HOCON file's settings are meant for its application's transport. A hosted service has AkkaRaft's, which can
        // report why no node answers.
        var transport = theirs.GetString(ConfigFile.TransportKey,
            ServiceSettings.Is(file) ? ours.GetString(ConfigFile.TransportKey) : ConfigFile.AkkasTransport);
        return ConfigurationFactory.ParseString($"{ConfigFile.TransportKey} = \"{transport}\"")
            .WithFallback(ours).WithFallback(theirs);
    }

    /// <summary>The secret in a service's settings; null if there is none, or the file is HOCON.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static RaftSecretSetup? SecretIn(FileInfo? file) =>
        file is not null && ServiceSettings.Is(file) && ServiceSettings.SecretIn(file) is { } secret
        && !string.IsNullOrWhiteSpace(secret) ? new RaftSecretSetup(secret) : null;

    /// <summary>What an ActorSystem with remoting needs: its configuration, and the file's secret.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static ActorSystemSetup SetupOf(Config config, FileInfo? file)
    {
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        return SecretIn(file) is { } secret ? setup.And(secret) : setup;
    }

    /// <summary>An offline command's configuration. <paramref name="ours"/> takes precedence over the file.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static Config Offline(Config ours, FileInfo? file)
    {
        if (file is null) return ours;
        var config = ConfigFile.ReadAny(file);
        // A journal plugin may be configured outside of akka.
        return ours.WithFallback(Parts(config, "persistence", "raft")).WithFallback(Outside(config));
    }

    /// <summary>A node's configuration. <paramref name="ours"/> takes precedence over the file.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static Config ForNode(Config ours, FileInfo? file)
    {
        if (file is null) return ours;
        var remote = Parts(ConfigFile.ReadAny(file), "remote");
        return Offline(ConfigFile.OwnTls(remote).WithFallback(ours).WithFallback(remote), file);
    }

    /// <exception cref="FormatException">The file is unusable.</exception>
    public static RaftClientSettings Client(FileInfo? file, Config? defaults = null)
    {
        var raft = (file is null ? null : ConfigFile.ReadAny(file).GetConfig("akka.raft")) ?? Config.Empty;
        if (defaults is { IsEmpty: false }) raft = raft.IsEmpty ? defaults : raft.WithFallback(defaults);
        return raft.IsEmpty ? RaftClientSettings.Default : RaftClientSettings.Create(raft);
    }

    /// <summary>The node id that the file sets; null if it sets none.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static NodeId? Node(FileInfo? file) =>
        file is not null && ConfigFile.ReadAny(file).GetConfig("akka.raft") is { IsEmpty: false } raft
        && RaftSettings.Create(raft).NodeId is { Value: not null } node ? node : null;

    /// <exception cref="FormatException">The file is unusable.</exception>
    public static bool NamesGroup(FileInfo? file) =>
        file is not null && ConfigFile.ReadAny(file).HasPath("akka.raft.group");

    /// <summary>
    /// Validates a command line: <paramref name="findMissing"/> returns an error for a required value that neither it
    /// nor the file supplies.
    /// </summary>
    public static void Complete(CommandResult result, FileInfo? file, Func<RaftClientSettings, string?> findMissing)
    {
        // Subcommands have options of their own.
        if (result.Children.OfType<CommandResult>().Any()) return;
        RaftClientSettings settings;
        try
        {
            settings = Client(file);
        }
        catch (FormatException)
        {
            // The command reports this error when it reads the file.
            return;
        }

        if (findMissing(settings) is { } question)
            result.AddError(file is { Exists: true } && ServiceSettings.Is(file) ? question + ServiceSettings.Hint
                : question);
    }

    /// <summary>The error for a missing cluster name, or null.</summary>
    public static string? WhichCluster(bool isGiven, RaftClientSettings settings) =>
        isGiven || settings.ClusterId.Value is { Length: > 0 }
            ? null
            : "Which cluster? Name it: --cluster NAME, or --config FILE with the application's own "
                + "akka.raft.cluster-id. Or run this beside a service's appsettings.json, with its Raft:ClusterId.";

    static Config Parts(Config config, params string[] names)
    {
        var akka = new HoconObject();
        foreach (var name in names.Where(name => config.HasPath($"akka.{name}")))
            akka.Items[name] = config.GetValue($"akka.{name}");
        var root = new HoconBlock();
        root.Set(["akka"], new HoconValue([akka]));
        return root.ToConfig();
    }

    static Config Outside(Config config)
    {
        if (config.IsEmpty) return Config.Empty;
        var root = new HoconBlock();
        foreach (var (name, value) in config.Root.GetObject().Items.Where(item => item.Key != "akka"))
            root.Set([name], value);
        return root.ToConfig();
    }
}
