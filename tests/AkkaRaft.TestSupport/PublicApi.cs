using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using PublicApiGenerator;

namespace AkkaRaft.TestSupport;

/// <summary>The approved public API of each package, in tests/api.</summary>
internal static partial class PublicApi
{
    public static void ShouldBeAsApproved(Assembly package)
    {
        var file = RepositoryRoot.PathOf("tests", "api", $"{package.GetName().Name}.api.txt");
        var text = TextOf(package);
        if (Environment.GetEnvironmentVariable("AKKARAFT_REWRITE_GOLDEN") == "1") File.WriteAllText(file, text);

        var approved = File.Exists(file) ? File.ReadAllText(file) : "";
        if (text == approved) return;
        var (now, before) = (MembersOf(text), MembersOf(approved));
        string[] changes =
        [
            .. before.Except(now).Select(member => $"- {member}"),
            .. now.Except(before).Select(member => $"+ {member}"),
        ];
        throw new ShouldAssertException($"""
            The public API of {package.GetName().Name} is not the one in {file}:
            {string.Join('\n', changes)}
            If the change is meant, run this test alone with AKKARAFT_REWRITE_GOLDEN=1, and commit the file:
            AKKARAFT_REWRITE_GOLDEN=1 ./build.sh test The_public_API_is_the_approved_one
            """);
    }

    // The generator leaves out what the compiler writes, but callers use the deconstruction of records.
    static string TextOf(Assembly package)
    {
        var options = new ApiGeneratorOptions
        {
            IncludeAssemblyAttributes = false,
            // It names a type of the compiler, whose number changes with each private member.
            ExcludeAttributes = [typeof(AsyncIteratorStateMachineAttribute).FullName!],
        };
        var text = package.GeneratePublicApi(options).ReplaceLineEndings("\n");
        var deconstructions = package.GetExportedTypes().OrderBy(type => type.FullName, StringComparer.Ordinal)
            .SelectMany(type => type.GetMethods().Where(method => method.DeclaringType == type))
            .Where(method => method.Name == "Deconstruct")
            .Select(method => $"{method.DeclaringType}: {method}\n");
        return $"{text}\n{string.Concat(deconstructions)}";
    }

    /// <summary>Each line follows the names of its types.</summary>
    static HashSet<string> MembersOf(string text)
    {
        var members = new HashSet<string>();
        var types = new Stack<string>();
        var last = "";
        foreach (var line in text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            if (line == "{") types.Push(NameOfType().Match(last) is { Success: true } type ? type.Value : last);
            else if (line == "}") types.Pop();
            else members.Add(string.Join(" > ", [.. types.Reverse().Skip(1), line]));
            last = line;
        }

        return members;
    }

    [GeneratedRegex(@"(?<=\b(class|struct|interface|enum) )\w+(<[^>]*>)?")]
    private static partial Regex NameOfType();
}
