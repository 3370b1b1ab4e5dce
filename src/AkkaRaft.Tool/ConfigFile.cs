using System.Collections.Concurrent;
using System.CommandLine;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using AkkaRaft.Settings;

namespace AkkaRaft.Tool;

/// <summary>Reads the file of <c>--config</c>, which must not set what the command line sets.</summary>
public static class ConfigFile
{
    /// <summary>The setting that selects Akka.Remote's transport.</summary>
    internal const string TransportKey = "akka.remote.dot-netty.tcp.transport-class";

    /// <summary>Akka.Remote's default transport.</summary>
    internal const string AkkasTransport = "Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote";

    // The keys that only the command line may set, each with its option.
    static readonly (string Key, string Owner)[] Owned =
    [
        ("akka.raft.cluster-id", "--cluster"),
        ("akka.raft.node-id", "<id>"),
        ("akka.raft.members", "<peer>..."),
        ("akka.raft.join", "--join"),
        ("akka.remote.dot-netty.tcp.hostname", "--listen, or the node's own <peer>"),
        ("akka.remote.dot-netty.tcp.port", "--listen, or the node's own <peer>"),
        ("akka.remote.dot-netty.tcp.public-hostname", "the node's own <peer>"),
        ("akka.remote.dot-netty.tcp.public-port", "the node's own <peer>"),
    ];

    // A command may read its file several times.
    static readonly ConcurrentDictionary<string, bool> Warned = new();

    /// <summary><c>--config</c></summary>
    /// <param name="description">For the help.</param>
    public static Option<FileInfo> Option(string description)
    {
        var config = new Option<FileInfo>("--config") { Description = description, HelpName = "FILE" };
        config.Validators.Add(result => Parsed.Check(result, () =>
        {
            var path = result.Tokens.Count == 0 ? "" : result.Tokens[^1].Value;
            if (Directory.Exists(path)) throw new FormatException($"--config {path} is a folder, not a file.");
            if (!File.Exists(path)) throw new FormatException($"--config {path}: there is no such file.");
        }));
        return config;
    }

    /// <summary>The file's settings over the program's own.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static Config Over(Config ours, FileInfo? file)
    {
        ArgumentNullException.ThrowIfNull(ours);
        if (file is null) return ours;
        var theirs = Read(file.ToString(), ours.WithFallback(Defaults()));
        return theirs.WithFallback(OwnTls(theirs)).WithFallback(ours);
    }

    /// <summary>Selects DotNetty if the file enables Akka.Remote's own TLS, which needs that transport.</summary>
    internal static Config OwnTls(Config file) =>
        SettingSpelling.IsOn(file, "akka.remote.dot-netty.tcp.enable-ssl")
        ? ConfigurationFactory.ParseString($"{TransportKey} = \"{AkkasTransport}\"")
        : Config.Empty;

    /// <summary>Reads a file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="blocks">A valid configuration: shows which keys are blocks.</param>
    /// <exception cref="FormatException">The file is unusable.</exception>
    public static Config Read(string path, Config blocks) => Read(path, blocks, Owned);

    /// <summary>Reads an application's HOCON or appsettings.json, which may set any key.</summary>
    /// <exception cref="FormatException">The file is unusable.</exception>
    internal static Config ReadAny(FileInfo file) =>
        ServiceSettings.Is(file) ? ServiceSettings.Read(file) : Read(file.ToString(), Defaults(), []);

    static Config Defaults() =>
        ConfigurationFactory.FromResource<Raft>("AkkaRaft.reference.conf").WithFallback(ConfigurationFactory.Default());

    static Config Read(string path, Config blocks, IEnumerable<(string Key, string Owner)> owned)
    {
        try
        {
            var config = HoconFile.Read(path, warning =>
            {
                if (Warned.TryAdd(warning, true)) StderrLogger.Say($"Warning: {warning}");
            });
            Check(path, config, blocks, owned);
            return config;
        }
        catch (HoconFileException problem)
        {
            throw new FormatException($"--config {problem.Message}", problem);
        }
    }

    static void Check(string path, Config config, Config blocks, IEnumerable<(string Key, string Owner)> owned)
    {
        if (config.IsEmpty) return;
        CheckBlocks(config.Root.GetObject(), "");
        foreach (var (key, owner) in owned)
        {
            if (config.HasPath(key))
                throw new HoconFileException(path,
                    $"{key} belongs to the command line ({owner}); remove it from the file");
        }

        void CheckBlocks(HoconObject given, string prefix)
        {
            foreach (var (name, value) in given.Items)
            {
                var key = prefix + name;
                if (key.Contains('"', StringComparison.Ordinal) || !blocks.HasPath(key)
                    || !blocks.GetValue(key).IsObject()) continue;
                if (!value.IsObject())
                    throw new HoconFileException(path, $"{key} is \"{Shown(value.ToString() ?? "")}\" there, but it "
                        + $"is a block of settings: {key} {{ ... }}");
                CheckBlocks(value.GetObject(), key + ".");
            }
        }
    }

    static string Shown(string text) => ShortText.Of(string.Concat(text.Where(c => !char.IsControl(c)))).TrimEnd('.');
}
