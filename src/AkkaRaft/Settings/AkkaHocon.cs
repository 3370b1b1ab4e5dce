using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings;

/// <summary>Detects the values that Akka's parser misreads when they contain <c>${...}</c>.</summary>
/// <remarks>It reads <c>${?NAME}</c> as the whole configuration and closes the block after it. Reading the text of such
/// a value never ends, or overflows the stack.</remarks>
internal static class AkkaHocon
{
    public const string Misread =
        "the parser of Akka.NET cannot read this, and may have lost what follows it. HoconFile.Read(path) and "
        + "HoconFile.Parse(text) can, in place of ConfigurationFactory.ParseString.";

    // Cached, because every group of a process scans the same configuration, which may be large.
    static readonly ConditionalWeakTable<Config, IReadOnlyList<(string Path, string Written)>> Known = [];

    /// <summary>The keys whose value contains itself, each with its source text.</summary>
    public static IReadOnlyList<(string Path, string Written)> Loops(Config config) => Known.GetValue(config, Find);

    /// <summary>Errors for the keys that Akka's parser misreads silently; they may explain a missing setting.</summary>
    public static IReadOnlyList<string> MisreadKeys(Config config)
    {
        if (config.IsEmpty) return [];
        return
        [
            .. config.Root.GetObject().Items.Keys.Where(key => key.StartsWith('\ufeff')).Select(key =>
                $"{key.TrimStart('\ufeff')}: a byte order mark precedes it, which makes it a different key. "
                + "HoconFile.Read(path) strips the mark."),
            .. Loops(config).Select(loop => $"{loop.Path} = {loop.Written}: {Misread}"),
        ];
    }

    static IReadOnlyList<(string Path, string Written)> Find(Config config)
    {
        var loops = new List<(string, string)>();
        if (!config.IsEmpty) Collect(config.Root, "", loops);
        return loops;
    }

    /// <summary>As <c>ToString</c>, but safe for values with references.</summary>
    public static string TextOf(HoconValue? value) =>
        value is null ? "" : HasReference(value) ? Written(value) : value.ToString();

    static void Collect(HoconValue value, string path, List<(string, string)> loops)
    {
        if (value.Values.Any(element => element is HoconSubstitution or HoconArray) && HasReference(value))
        {
            if (LeadsToItself(value, [], [])) loops.Add((path, Written(value)));
            return;
        }

        foreach (var block in value.Values.OfType<HoconObject>())
        {
            foreach (var (name, inner) in block.Items)
                Collect(inner, path.Length == 0 ? name : $"{path}.{name}", loops);
        }
    }

    static bool HasReference(HoconValue value) => value.Values.Any(element => element switch
    {
        HoconSubstitution => true,
        HoconArray list => list.Any(HasReference),
        HoconObject block => block.Items.Values.Any(HasReference),
        _ => false,
    });

    static bool LeadsToItself(HoconValue value, HashSet<HoconValue> above, HashSet<HoconValue> done)
    {
        if (done.Contains(value)) return false;
        if (!above.Add(value)) return true;
        var leads = value.Values.Any(element => element switch
        {
            HoconSubstitution { ResolvedValue: { } target } => LeadsToItself(target, above, done),
            HoconArray list => list.Any(item => LeadsToItself(item, above, done)),
            HoconObject block => block.Items.Values.Any(item => LeadsToItself(item, above, done)),
            _ => false,
        });
        above.Remove(value);
        done.Add(value);
        return leads;
    }

    // The parser turns ${?NAME} into a reference without a path, followed by the text NAME.
    static string Written(HoconValue value)
    {
        var isOptional = false;
        return string.Concat(value.Values.Select(element =>
        {
            var wasOptional = isOptional;
            isOptional = element is HoconSubstitution { Path: "" };
            return element switch
            {
                HoconSubstitution reference => isOptional ? "${?" : $"${{{reference.Path}}}",
                HoconLiteral text => wasOptional ? text.Value + "}" : text.Value,
                HoconArray list => $"[{string.Join(", ", list.Select(Written))}]",
                _ => "{ ... }",
            };
        }));
    }
}
