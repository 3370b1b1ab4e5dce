using System.Text.RegularExpressions;

namespace AkkaRaft.Serialization;

/// <summary>Recognizes the name of a type whose assembly was renamed, or that has moved to another one.</summary>
internal static partial class MovedTypes
{
    /// <summary>Removes all assemblies from a name of <see cref="TypeNames"/>, also in generic arguments.</summary>
    public static string BareName(string name) => Assembly().Replace(name, "");

    /// <summary>Whether one of the names differs from this one in its assemblies at most.</summary>
    public static bool IsAmong(string name, IEnumerable<string> names) =>
        names.Select(BareName).Contains(BareName(name));

    /// <summary>Translates another build's capabilities into the names that this build has for the types.</summary>
    /// <remarks>A name stays if it is ambiguous, or if the capabilities have this build's name too.</remarks>
    public static Capabilities Translate(Capabilities other, IEnumerable<string> ownNames)
    {
        var own = ownNames.Distinct().ToLookup(BareName);
        var (commands, members) = (other.Commands, other.Members);
        foreach (var name in other.Commands.Union(other.Members.Keys))
        {
            if (own[BareName(name)].ToList() is not [var local]) continue;
            if (commands.Contains(name) && !commands.Contains(local)) commands = commands.Remove(name).Add(local);
            if (members.TryGetValue(name, out var shape) && !members.ContainsKey(local))
                members = members.Remove(name).Add(local, shape);
        }

        return commands == other.Commands && members == other.Members
            ? other : other with { Commands = commands, Members = members };
    }

    [GeneratedRegex(@", [^\]]+")]
    private static partial Regex Assembly();
}
