using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>
/// A source file of a test project, scanned for the names of tests before anything is built. The scan only chooses
/// projects and prerequisites, so it may report too much; the test runner's filter decides what runs.
/// </summary>
internal sealed partial class TestSource(string project, string text)
{
    public string Project => project;

    /// <summary>The prerequisites that the file mentions.</summary>
    public Needs Needs => Need().Matches(text).Aggregate(Needs.None,
        (needs, match) => Enum.TryParse<Needs>(match.Groups["name"].Value, out var need) ? needs | need : needs);

    public bool HasSlowTests => SlowAttribute().IsMatch(text);

    public static IEnumerable<TestSource> Of(string project)
    {
        var folder = Path.GetDirectoryName(project)!;
        return Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Where(file => Path.GetRelativePath(folder, file).Split('/', '\\')[0] is not ("bin" or "obj"))
            .Select(file => new TestSource(project, File.ReadAllText(file)));
    }

    /// <summary>Whether a test's full name may contain this text. Case is ignored, as by the runner.</summary>
    public bool CanMatch(string name)
    {
        var prefix = Namespace().Match(text) is { Success: true } found ? $"{found.Groups["name"].Value}." : "";
        var methods = TestMethod().Matches(text).Select(method => method.Groups["name"].Value).ToList();
        return Class().Matches(text).Any(type =>
        {
            var fullName = $"{prefix}{type.Groups["name"].Value}.";
            if (methods.Exists(method => Contains(fullName + method))) return true;

            // A class may inherit tests, also from a package. Their names are unknown here, so any method matches.
            var mayInherit = type.Groups["base"].Success;
            var classPart = name[..(name.LastIndexOf('.') + 1)];
            return mayInherit && (Contains(fullName)
                || (classPart.Length > 0 && fullName.EndsWith(classPart, StringComparison.OrdinalIgnoreCase)));
        });

        bool Contains(string fullName) => fullName.Contains(name, StringComparison.OrdinalIgnoreCase);
    }

    [GeneratedRegex(@"^namespace (?<name>[\w.]+)", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(@"^ *public (?:\w+ )*class (?<name>\w+)(?:\([^)]*\))?(?<base>\s*:)?", RegexOptions.Multiline)]
    private static partial Regex Class();

    [GeneratedRegex(@"[\[ ](?:Fact|Theory)(?:With)?[\](,].*?\bpublic (?:\w+ )+(?<name>\w+)[(<]",
        RegexOptions.Singleline)]
    private static partial Regex TestMethod();

    [GeneratedRegex(@"(\[|, )Slow[\],]")]
    private static partial Regex SlowAttribute();

    [GeneratedRegex(@"\bNeeds\.(?<name>\w+)")]
    private static partial Regex Need();
}
