using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Marks, by a suffix of the manifest, JSON that uses what version 5 of the data format added: converters, subtypes,
/// callbacks, shared objects or compression. All other JSON has the same bytes as in version 3, the first with JSON.
/// </summary>
internal static class ExtendedJson
{
    const string Suffix = "|5";

    public static string Marked(string manifest) => IsMarked(manifest) ? manifest : manifest + Suffix;

    public static bool IsMarked(string manifest) => manifest.EndsWith(Suffix, StringComparison.Ordinal);

    public static string Unmarked(string manifest) => IsMarked(manifest) ? manifest[..^Suffix.Length] : manifest;

    public static SerializationException TooEarly(Type type) => new(
        $"a \"{type}\" needs format {PayloadFormat.FirstExtended.Number}, and the group or the client has an older "
        + "one. Upgrade all nodes and clients, and check akka.raft.max-format; the leader's status says what the next "
        + "format waits for");
}
