using System.Text.RegularExpressions;

namespace AkkaRaft.TestSupport;

/// <summary>A code block. CONTRIBUTING.md explains the markers.</summary>
internal sealed record CodeBlock(string Marker, string Name, string Language, string Text);

/// <summary>A page of the manual, from which tests take their code and commands.</summary>
internal sealed partial class ManualPage(string path)
{
    public static IReadOnlyList<ManualPage> All { get; } =
    [
        .. RepositoryRoot.Files("docs", "*.md").Concat(["README.md", "CONTRIBUTING.md", "SECURITY.md"])
            .Append("src/AkkaRaft.TestKit/README.md").Select(file => new ManualPage(file)),
    ];

    public string Path => path;

    public string Text { get; } = RepositoryRoot.Read(path);

    /// <summary>The text without code blocks.</summary>
    public string Prose => Fence().Replace(Text, "");

    public IEnumerable<CodeBlock> Blocks => Fence().Matches(Text).Select(block => new CodeBlock(
        block.Groups["marker"].Value, block.Groups["name"].Value, block.Groups["language"].Value,
        block.Groups["text"].Value));

    /// <summary>The block whose marker has this name or file.</summary>
    public string this[string name] => Blocks.FirstOrDefault(block => block.Name == name) is { } found
        ? found.Text + "\n"
        : throw new KeyNotFoundException($"{path} has no block '{name}'.");

    /// <summary>A shell block's commands, one by one.</summary>
    public string[] Commands(string name) =>
        this[name].Replace("\\\n", " ", StringComparison.Ordinal).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public override string ToString() => path;

    [GeneratedRegex(@"^(?:<!-- (?<marker>[a-z ]+): (?<name>[^\n]+) -->\n)?```(?<language>\w*)\n(?<text>.*?)\n```$",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Fence();
}
