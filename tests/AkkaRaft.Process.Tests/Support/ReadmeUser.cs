using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>Follows a page from an empty folder, with a home folder and a NuGet cache of its own.</summary>
internal sealed class ReadmeUser
{
    readonly string _home;
    readonly string _url;

    ReadmeUser(string folder)
    {
        Folder = Directory.CreateDirectory(Path.Combine(folder, "work")).FullName;
        _home = Directory.CreateDirectory(Path.Combine(folder, "home")).FullName;
        _url = Path.Combine(folder, "origin");
        Cache = new PrivateNuGetCache(folder);
        var settings = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "NuGet",
            "NuGet.Config");
        if (!File.Exists(settings)) return;
        var ours = Directory.CreateDirectory(Path.Combine(_home, ".nuget", "NuGet")).FullName;
        WithoutAkkaRaft(XDocument.Load(settings)).Save(Path.Combine(ours, "NuGet.Config"));
    }

    public static string Configuration => new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    public string Folder { get; }

    public PrivateNuGetCache Cache { get; }

    /// <summary>Installs from this checkout's files, committed or not.</summary>
    public static async Task<ReadmeUser> In(string folder)
    {
        var user = new ReadmeUser(folder);
        await user.Shell($"""
            git -C '{RepositoryRoot.Folder}' ls-files -z --cached --others --exclude-standard | (cd '{RepositoryRoot.Folder}' && tar -c --null --ignore-failed-read -T - 2>/dev/null) > ../files.tar
            git init -q '{user._url}'
            tar -x -C '{user._url}' -f ../files.tar
            cd '{user._url}'
            git add -A
            git -c user.name=test -c user.email=test@localhost commit -q -m 'The files as they are'
            """);
        return user;
    }

    /// <summary>Has the tested build's packages already.</summary>
    public static async Task<ReadmeUser> With(BuiltPackages packages, string folder)
    {
        var user = new ReadmeUser(folder);
        await user.Shell($"dotnet nuget add source '{await packages.Folder()}' --name AkkaRaft");
        return user;
    }

    /// <summary>The tested build's package must hold all that the tool needs: there is no other source.</summary>
    public static async Task<ReadmeUser> WithTool(string folder)
    {
        var user = new ReadmeUser(folder);
        await BuiltPackages.Pack(RepositoryRoot.PathOf("src", "AkkaRaft.Tool"),
            Path.Combine(user.Folder, "AkkaRaft", "artifacts", "packages"));
        user.Save("nuget.config", "<configuration><packageSources><clear /></packageSources></configuration>");
        return user;
    }

    /// <summary>
    /// The user's NuGet settings may name a mirror that the tests need. But a user who has followed the README also has
    /// a source of AkkaRaft, which takes the name of ours, and may offer an earlier build of the same version.
    /// </summary>
    public static XDocument WithoutAkkaRaft(XDocument settings)
    {
        settings.Descendants("packageSources").Elements("add")
            .Where(source => "AkkaRaft".Equals((string?)source.Attribute("key"), StringComparison.OrdinalIgnoreCase)
                || ((string?)source.Attribute("value") is { } folder && Directory.Exists(folder)
                    && Directory.EnumerateFiles(folder, "AkkaRaft.*.nupkg").Any()))
            .Remove();
        return settings;
    }

    public void Save(string file, string text) => File.WriteAllText(Path.Combine(Folder, file), text);

    /// <summary>Returns the output.</summary>
    public async Task<string> Shell(string commands)
    {
        await using var shell = ChildProcess.Start(Typed(commands));
        var exitCode = await shell.Exited.WaitAsync(TimeSpan.FromMinutes(Compiling.MostMinutes));
        var output = string.Join('\n', shell.Output.Lines);
        return exitCode == 0 ? output
            : throw new InvalidOperationException(
                $"{commands}\nfailed:\n{output}\n{string.Join('\n', shell.Errors.Lines)}");
    }

    /// <summary>bash replaces itself by a single command, so signals reach that program.</summary>
    public ProcessStartInfo Typed(string commands) =>
        Start("bash", "-e", "-o", "pipefail", "-c", commands.Replace("URL", _url, StringComparison.Ordinal).TrimEnd());

    public ProcessStartInfo Start(string program, params string[] arguments) => Cache.UsedBy(new(program, arguments)
    {
        WorkingDirectory = Folder,
        Environment =
        {
            ["HOME"] = _home,
            ["PATH"] = $"{_home}/.dotnet/tools:{Environment.GetEnvironmentVariable("PATH")}",
            // git takes submodules from a folder only when told to.
            ["GIT_CONFIG_COUNT"] = "1",
            ["GIT_CONFIG_KEY_0"] = "protocol.file.allow",
            ["GIT_CONFIG_VALUE_0"] = "always",
            // Settings of this test run's own build must not reach the user's.
            ["MSBUILDNODEHANDSHAKESALT"] = null,
            ["CI"] = null,
            // These would lead out of the home folder.
            ["DOTNET_CLI_HOME"] = null,
            ["XDG_DATA_HOME"] = null,
        },
    });
}
