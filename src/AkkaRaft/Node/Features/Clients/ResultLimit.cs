using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>Fits a command's result or a query's answer to the size limit, and to the format of its client.</summary>
internal static class ResultLimit
{
    /// <param name="value">The result, which is replaced by another encoding if it needs one.</param>
    /// <param name="format">The highest format that the client reads.</param>
    /// <param name="settings">The node's.</param>
    /// <param name="codec">Writes the other encoding.</param>
    /// <returns>The error in place of the result; null if it can be sent.</returns>
    public static string? WhyNotSent(ref Payload? value, int format, RaftSettings settings, IPayloadCodec codec)
    {
        // From release 0.3 on, a client fetches a large answer in pieces, whatever its own settings are.
        var limit = format < Formats.Tables ? settings.AppendMaxBytes : settings.LargestAnswer;
        if (value is null || (format >= Formats.SelfRepair && value.Size <= limit)) return null;
        try
        {
            value = EncodedResult.Of(codec, value, format, limit);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or PayloadUnwritableException)
        {
            return "The request was carried out, but its result cannot be written in a shorter form, or for a client "
                + $"of an older release: {QuotedError.WithoutOutcome(cause.Message)}";
        }

        return value.Size <= limit ? null : $"The result has {value.Size} bytes; the limit is {limit} bytes. "
            + "The request was carried out; only its result is not sent. Make the result smaller, "
            + (format < Formats.Tables ? "or upgrade the client."
                : "or raise akka.raft.max-payload-size, up to 16MiB.");
    }
}
