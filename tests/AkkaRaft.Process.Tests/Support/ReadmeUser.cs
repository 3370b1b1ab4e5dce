namespace AkkaRaft.Process.Tests.Support;

/// <summary>Follows a page from an empty folder, with a home folder of its own.</summary>
internal sealed class ReadmeUser
{
    /// <summary>These tests must not overlap: NuGet keeps one copy of a version, and each test replaces it.</summary>
    public const string Packages = "packages";

    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(8);

    readonly string _home;
    readonly string _url;

    ReadmeUser(string folder)
    {
        Folder = Directory.CreateDirectory(Path.Combine(folder, "work")).FullName;
        _home = Directory.CreateDirectory(Path.Combine(folder, "home")).FullName;
        _url = Path.Combine(folder, "origin");
        var settings = Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "NuGet",
            "NuGet.Config");
        if (File.Exists(settings))
        {
            File.Copy(settings, Path.Combine(Directory.CreateDirectory(Path.Combine(_home, ".nuget", "NuGet")).FullName,
                "NuGet.Config"));
        }
    }

    public static string Configuration => new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

    public string Folder { get; }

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
    public static async Task<ReadmeUser> WithPackages(string folder)
    {
        var user = new ReadmeUser(folder);
        // NuGet never looks again at an installed version.
        await user.Shell($"""
            dotnet pack '{RepositoryRoot.Folder}/src/AkkaRaft/AkkaRaft.csproj' -c {Configuration} --no-build -o ../packages
            rm -rf "$NUGET_PACKAGES/akkaraft/$(basename ../packages/AkkaRaft.*[0-9].nupkg .nupkg | cut -d . -f 2-)"
            dotnet nuget add source "$PWD/../packages" --name AkkaRaft
            """);
        return user;
    }

    /// <summary>The tested build's package must hold all that the tool needs: there is no other source.</summary>
    public static async Task<ReadmeUser> WithTool(string folder)
    {
        var user = new ReadmeUser(folder);
        await user.Shell($"""
            dotnet pack '{RepositoryRoot.Folder}/src/AkkaRaft.Tool' -c {Configuration} --no-build -o AkkaRaft/artifacts/packages
            echo '<configuration><packageSources><clear /></packageSources></configuration>' > nuget.config
            """);
        return user;
    }

    public void Save(string file, string text) => File.WriteAllText(Path.Combine(Folder, file), text);

    /// <summary>Returns the output.</summary>
    public async Task<string> Shell(string commands)
    {
        await using var shell = ChildProcess.Start(Typed(commands));
        var exitCode = await shell.Exited.WaitAsync(s_patience);
        var output = string.Join('\n', shell.Output.Lines);
        return exitCode == 0 ? output
            : throw new InvalidOperationException(
                $"{commands}\nfailed:\n{output}\n{string.Join('\n', shell.Errors.Lines)}");
    }

    /// <summary>bash replaces itself by a single command, so signals reach that program.</summary>
    public ProcessStartInfo Typed(string commands) =>
        Start("bash", "-e", "-o", "pipefail", "-c", commands.Replace("URL", _url, StringComparison.Ordinal).TrimEnd());

    public ProcessStartInfo Start(string program, params string[] arguments) => new(program, arguments)
    {
        WorkingDirectory = Folder,
        Environment =
        {
            ["HOME"] = _home,
            ["PATH"] = $"{_home}/.dotnet/tools:{Environment.GetEnvironmentVariable("PATH")}",
            // Reuses this machine's packages.
            ["NUGET_PACKAGES"] = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
                ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages"),
            // git takes submodules from a folder only when told to.
            ["GIT_CONFIG_COUNT"] = "1",
            ["GIT_CONFIG_KEY_0"] = "protocol.file.allow",
            ["GIT_CONFIG_VALUE_0"] = "always",
            // Settings of this test run's own build must not reach the user's.
            ["MSBUILDNODEHANDSHAKESALT"] = null,
            ["CI"] = null,
        },
    };
}
