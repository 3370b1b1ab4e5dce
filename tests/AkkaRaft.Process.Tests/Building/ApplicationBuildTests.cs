using System.Reflection.PortableExecutable;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>What the packages do to an application's build.</summary>
[Collection(Compiling.Alone), Slow]
public sealed class ApplicationBuildTests(BuiltPackages packages, ITestOutputHelper output) : ClusterTest(output)
{
    const string LanguageExt = """<PackageReference Include="LanguageExt.Core" Version="4.4.9" />""";

    [FactWith(Needs.Shell)]
    public Task A_web_service_has_no_SQL_packages_and_is_compiled_ahead_without_exclusions() =>
        WithFolder(async folder =>
    {
        var user = await ReadmeUser.With(packages, folder);
        user.Save("Program.cs", "WebApplication.CreateBuilder(args).Build().Run();");
        user.Save("app.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk.Web">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="AkkaRaft.AspNetCore" Version="{BuiltPackages.Version}" />
              </ItemGroup>
              <Target Name="Show" AfterTargets="Publish">
                <Message Importance="high" Text="excluded [@(PublishReadyToRunExclude)]" />
              </Target>
            </Project>
            """);

        var printed = await user.Shell(
            "dotnet publish --use-current-runtime -p:PublishReadyToRun=true -o out -nodeReuse:false");

        printed.ShouldContain("excluded []");
        var restored = await File.ReadAllTextAsync(Path.Combine(user.Folder, "obj", "project.assets.json"));
        foreach (var package in (string[])["Akka.Persistence.Sql", "LanguageExt", "linq2db", "System.Reactive"])
            restored.ShouldNotContain(package);
        using var library = new PEReader(File.OpenRead(Path.Combine(user.Folder, "out", "AkkaRaft.dll")));
        library.PEHeaders.CorHeader!.ManagedNativeHeaderDirectory.Size.ShouldBePositive();
    });

    [FactWith(Needs.Shell)]
    public Task LanguageExt_is_hidden_from_a_project_that_has_it_only_for_AkkaRaft_Sql() => WithFolder(async folder =>
    {
        var user = await ReadmeUser.With(packages, folder);
        Save(user, "plain", "");
        Save(user, "direct", LanguageExt);
        Save(user, "indirect", """<ProjectReference Include="../direct/direct.csproj" />""");
        Save(user, "journal", """<PackageReference Include="Akka.Persistence.Sql" Version="1.5.73" />""");

        var printed = await user.Shell("""
            echo "<Solution>$(printf '<Project Path="%s" />' */*.csproj)</Solution>" > all.slnx
            dotnet msbuild all.slnx -restore -t:Show -p:BuildProjectReferences=false -nodeReuse:false
            """);

        printed.ShouldContain("plain: alias [LanguageExtCore], not compiled ahead [LanguageExt.Core.dll]");
        foreach (var name in (string[])[" direct", "indirect", "journal"]) printed.ShouldContain($"{name}: alias []");
        printed.ShouldNotContain("AKRTRIM");
    });

    [TheoryWith(Needs.Shell), InlineData("PublishTrimmed"), InlineData("PublishAot")]
    public Task A_build_for_trimming_has_a_warning(string property) => WithFolder(async folder =>
    {
        var user = await ReadmeUser.With(packages, folder);
        Save(user, "app", "");

        // The restore is without the property, with which it would download the trimmer.
        (await user.Shell($"""
            dotnet restore app -nodeReuse:false
            dotnet msbuild app -t:BeforeBuild -p:OutputType=Exe -p:{property}=true -nodeReuse:false
            """)).ShouldContain("warning AKRTRIM: AkkaRaft does not support trimming");
    });

    static void Save(ReadmeUser user, string name, string reference)
    {
        Directory.CreateDirectory(Path.Combine(user.Folder, name));
        user.Save($"{name}/{name}.csproj", $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup>
                <PackageReference Include="AkkaRaft.Sql" Version="{BuiltPackages.Version}" />
                {reference}
              </ItemGroup>
              <Target Name="Show" DependsOnTargets="ResolveReferences">
                <ItemGroup>
                  <Its Include="@(ReferencePath->WithMetadataValue('Filename', 'LanguageExt.Core'))" />
                </ItemGroup>
                <Message Importance="high"
                  Text="{name}: alias [@(Its->'%(Aliases)')], not compiled ahead [@(PublishReadyToRunExclude)]" />
              </Target>
            </Project>
            """);
    }
}
