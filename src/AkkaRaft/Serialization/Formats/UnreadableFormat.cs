namespace AkkaRaft.Serialization;

/// <summary>Creates and maps the placeholder for a message that could not be parsed.</summary>
internal static class UnreadableFormat
{
    const int MaxReasonLength = 300;
    const int MaxManifestLength = 32;

    public static UnreadableMessage Of(string manifest, string reason) =>
        new(Printable(manifest, MaxManifestLength), Printable(reason, MaxReasonLength));

    // Used only with akka.actor.serialize-messages on, which also serializes messages between local actors.
    public static Proto.Unreadable Write(UnreadableMessage m) => new() { Manifest = m.Manifest, Reason = m.Reason };

    public static UnreadableMessage Read(Proto.Unreadable m) => Of(m.Manifest, m.Reason);

    /// <summary>A peer's text for the log: truncated, and without control characters.</summary>
    public static string Printable(string? text, int maxLength)
    {
        if (text is null) return "(none)";
        return string.Create(Math.Min(text.Length, maxLength), text, static (shown, source) =>
        {
            for (var i = 0; i < shown.Length; i++)
                shown[i] = char.IsControl(source[i]) || char.IsSurrogate(source[i]) ? '?' : source[i];
        });
    }
}
