using System.Xml.Linq;

namespace AkkaRaft.Process.Tests.Support;

public sealed class PrivateNuGetCacheTests(ITestOutputHelper output) : ClusterTest(output)
{
    [FactWith(Needs.Shell)]
    public Task A_test_sees_the_users_packages_except_AkkaRaft_and_removes_none() => WithFolder(async users =>
    {
        string[] packages = ["akka", "akkaraft", "akkaraft.hosting"];
        foreach (var package in packages) Directory.CreateDirectory(Path.Combine(users, package, "1.0.0"));

        await WithFolder(folder =>
        {
            var variables = new PrivateNuGetCache(folder, users).UsedBy(new("dotnet")).Environment;

            variables["NUGET_PACKAGES"].ShouldStartWith(folder);
            Directory.GetDirectories(variables["NUGET_FALLBACK_PACKAGES"]!).Select(Path.GetFileName).ShouldBe(["akka"]);
            return Task.CompletedTask;
        });

        packages.ShouldAllBe(package => Directory.Exists(Path.Combine(users, package, "1.0.0")));
    });

    [Fact]
    public Task A_test_has_the_users_sources_except_those_of_AkkaRaft() => WithFolder(async folder =>
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "AkkaRaft.0.6.0.nupkg"), "");
        var settings = XDocument.Parse($"""
            <configuration><packageSources>
              <add key="mirror" value="http://localhost/index.json" />
              <add key="AkkaRaft" value="/deleted" />
              <add key="mine" value="{folder}" />
            </packageSources></configuration>
            """);

        ReadmeUser.WithoutAkkaRaft(settings).Descendants("add").Select(source => source.Attribute("key")!.Value)
            .ShouldBe(["mirror"]);
    });
}
