namespace AkkaRaft.Process.Tests.Support;

/// <summary>
/// A NuGet cache for one test. NuGet keeps one copy of each version, so with the user's cache a test would get an
/// earlier build of AkkaRaft, or replace the one that another checkout is using.
/// </summary>
internal sealed class PrivateNuGetCache
{
    readonly string _shared;

    /// <param name="folder">The test's own folder.</param>
    /// <param name="usersCache">By default, the cache into which this build was restored.</param>
    public PrivateNuGetCache(string folder, string? usersCache = null)
    {
        Folder = Path.Combine(folder, "nuget");
        _shared = Directory.CreateDirectory(Path.Combine(folder, "nuget-shared")).FullName;
        // NuGet only reads a fallback folder. Links to the user's other packages save downloading them again.
        var packages = new DirectoryInfo(usersCache ?? (string)AppContext.GetData("NuGetPackageRoot")!).GetDirectories()
            .Where(package => package.Name.Split('.')[0] != "akkaraft");
        foreach (var package in packages)
        {
            var link = Path.Combine(_shared, package.Name);
            if (!Path.Exists(link)) Directory.CreateSymbolicLink(link, package.FullName);
        }
    }

    /// <summary>Where NuGet unpacks AkkaRaft, and whatever the user's cache lacks.</summary>
    public string Folder { get; }

    public ProcessStartInfo UsedBy(ProcessStartInfo start)
    {
        start.Environment["NUGET_PACKAGES"] = Folder;
        start.Environment["NUGET_FALLBACK_PACKAGES"] = _shared;
        return start;
    }
}
