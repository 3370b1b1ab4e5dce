using System.Reflection;
using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

public sealed partial class RepositoryTests
{
    [Fact]
    public void A_newer_major_version_of_the_SDK_is_accepted() =>
        RepositoryRoot.Read("global.json").ShouldMatch("\"rollForward\": \"(major|latestMajor)\"");

    [Fact]
    public void Every_project_is_in_the_solution()
    {
        var solution = RepositoryRoot.Read("AkkaRaft.sln").Replace('\\', '/');
        var projects = new[] { "src", "samples", "tests" }.SelectMany(folder =>
            RepositoryRoot.Files(folder, "*.csproj"))
            .Where(project => !project.StartsWith("src/AkkaRaft.Templates/service/", StringComparison.Ordinal))
            .ToList();

        projects.ShouldContain("src/AkkaRaft/AkkaRaft.csproj");
        projects.Where(project => !solution.Contains($"\"{project}\"", StringComparison.Ordinal)).ShouldBeEmpty();
    }

    /// <summary>Mutants find a file by its name alone.</summary>
    [Fact]
    public void No_two_source_files_of_the_library_have_the_same_name()
    {
        var files = RepositoryRoot.Files("src/AkkaRaft", "*.cs");

        files.Count.ShouldBeGreaterThan(100);
        files.GroupBy(file => Path.GetFileName(file), StringComparer.OrdinalIgnoreCase)
            .Where(same => same.Count() > 1).SelectMany(same => same).ShouldBeEmpty();
    }

    [Fact]
    public void Lines_of_the_source_are_at_most_120_columns_long()
    {
        var files = RepositoryRoot.Files("src", "*.cs");

        files.Count.ShouldBeGreaterThan(300);
        files.SelectMany(file => RepositoryRoot.Read(file).Split('\n')
                .Select((line, at) => (Place: $"{file}:{at + 1}", Length: line.TrimEnd('\r').Length)))
            .Where(line => line.Length > 120).Select(line => line.Place).ShouldBeEmpty();
    }

    [Fact]
    public void The_rules_of_Raft_do_not_use_Akka()
    {
        var files = RepositoryRoot.Files("src/AkkaRaft/Consensus", "*.cs");

        files.ShouldNotBeEmpty();
        files.Where(file => UsesAkka().IsMatch(Comment().Replace(RepositoryRoot.Read(file), ""))).ShouldBeEmpty();
    }

    [Fact]
    public void No_type_of_Akka_leaks_into_the_rules_of_Raft()
    {
        const BindingFlags All = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;
        var rules = typeof(RaftSettings).Assembly.GetTypes().Where(type => type.Namespace == "AkkaRaft.Consensus").ToList();

        var leaks =
            from type in rules
            from used in type.GetFields(All).Select(field => field.FieldType)
                .Concat(type.GetMethods(All).SelectMany(method => method.GetParameters().Select(p => p.ParameterType).Append(method.ReturnType)))
                .Concat(type.GetConstructors(All).SelectMany(made => made.GetParameters().Select(p => p.ParameterType)))
                .Concat(type.GetInterfaces())
                .Append(type.BaseType)
            from part in Parts(used)
            where part.Assembly.GetName().Name!.StartsWith("Akka", StringComparison.Ordinal) && part.Assembly != type.Assembly
            select $"{type} uses {part}";

        rules.ShouldNotBeEmpty();
        leaks.Distinct().ShouldBeEmpty();
    }

    static IEnumerable<Type> Parts(Type? type)
    {
        if (type is null) yield break;
        yield return type;
        foreach (var part in type.IsGenericType ? type.GetGenericArguments() : type.HasElementType ? [type.GetElementType()!] : Type.EmptyTypes)
        {
            foreach (var deeper in Parts(part)) yield return deeper;
        }
    }

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"\busing\s+(static\s+|\w+\s*=\s*)?(global::)?Akka\b|(?<![\w.])Akka\.[A-Z]")]
    private static partial Regex UsesAkka();
}
