namespace AkkaRaft.Build;

/// <summary>The verb <c>docs</c>: the manual and the API reference as a static site, built by DocFX.</summary>
internal sealed class Site(Shell shell, Installer installer)
{
    const string Settings = "build/site/docfx.json";

    // The settings name both folders too.
    const string Source = "artifacts/site-source";
    const string Output = "artifacts/site";

    public async Task Run(string[] arguments)
    {
        var port = PortOf(arguments);
        await installer.Provide(Needs.DocFx);
        if (installer.Machine.Missing(Needs.DocFx) is { } missing) throw new BuildException(1, $"the site {missing}");
        if (!await BuildLibraries() || !await Build()) throw new BuildException(1, "the site does not build");

        if (port is null)
        {
            Log.Note($"the site is in {Output}. Its search needs a web server: ./{Log.Script} docs --serve");
        }
        else if (!await DocFx("serve", Output, "--hostname", "localhost", "--port", $"{port}"))
        {
            shell.ThrowIfInterrupted();
            throw new BuildException(1,
                $"the site could not be served. If port {port} is in use, name another: docs --serve PORT");
        }
    }

    /// <summary>The port that the arguments ask to serve the site at, or null if they ask only to build it.</summary>
    static int? PortOf(string[] arguments) => arguments switch
    {
        [] => null,
        ["--serve"] => 8080,
        ["--serve", var text] when ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) && port > 0
            => port,
        _ => throw BuildException.Usage(
            $"docs takes only --serve, and then a port from 1 to 65535; not '{string.Join(' ', arguments)}'"),
    };

    /// <summary>DocFX reads the compiled libraries, which is much faster than its own compilation of them.</summary>
    public async Task<bool> BuildLibraries() =>
        await shell.Run("dotnet", Shell.QuickBuild(Outputs.SolutionOfPackages()), Console.Error) == 0;

    /// <summary>Fails for a link to a page or a heading that does not exist.</summary>
    public async Task<bool> Build()
    {
        Outputs.Delete(Source);
        Outputs.Delete(Output);
        SiteSource.Write(Source);
        // It would warn of each parameter that overrides the inherited description, which is what we intend there.
        if (!await DocFx("metadata", Settings, "--logLevel", "error")) return false;
        if (!await DocFx("build", Settings, "--logLevel", "warning", "--warningsAsErrors")) return false;
        SiteIndex.Complete(Output);
        return SiteCitations.Link(Output);
    }

    async Task<bool> DocFx(params string[] arguments) =>
        await shell.Run(installer.Machine.Find("docfx")!, arguments) == 0;
}
