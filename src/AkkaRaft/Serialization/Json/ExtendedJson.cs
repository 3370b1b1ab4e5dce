using System.Runtime.Serialization;

namespace AkkaRaft.Serialization.Json;

/// <summary>Marks the payloads that use what format 5 added to JSON. All others have the bytes of format 3.</summary>
/// <remarks>Release 0.2 takes the mark for a former name of the type. So its leader reads such a command if it can, and
/// writes it anew without the mark.</remarks>
internal static class ExtendedJson
{
    public const int Format = Formats.SelfRepair;

    const string Mark = "|5";

    public static string Marked(string manifest) => IsMarked(manifest) ? manifest : manifest + Mark;

    public static bool IsMarked(string manifest) => manifest.EndsWith(Mark, StringComparison.Ordinal);

    public static string Unmarked(string manifest) => IsMarked(manifest) ? manifest[..^Mark.Length] : manifest;

    public static SerializationException TooEarly(Type type) => new(
        $"a \"{type}\" needs format {Format}, and the group or the client has an older one. Upgrade all nodes and "
        + "clients, and check akka.raft.max-format; the leader's status says what the next format waits for");
}
