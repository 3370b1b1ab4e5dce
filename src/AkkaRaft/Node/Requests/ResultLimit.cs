using AkkaRaft.Serialization;

namespace AkkaRaft.Node;

/// <summary>Fits a command's result or a query's answer to the size limit.</summary>
internal static class ResultLimit
{
    /// <param name="value">The result, which is replaced by another encoding if it needs one.</param>
    /// <param name="settings">The node's.</param>
    /// <param name="codec">Writes the other encoding.</param>
    /// <returns>The error in place of the result; null if it can be sent.</returns>
    public static string? WhyNotSent(ref Payload? value, RaftSettings settings, IPayloadCodec codec)
    {
        var limit = settings.LargestAnswer;
        if (value is null || value.Size <= limit) return null;
        try
        {
            value = EncodedResult.Of(codec, value, limit);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or PayloadUnwritableException)
        {
            return "The request was carried out, but its result cannot be written in a shorter form: "
                + QuotedError.WithoutOutcome(cause.Message);
        }

        return value.Size <= limit ? null : $"The result has {value.Size} bytes; the limit is {limit} bytes. "
            + "The request was carried out; only its result is not sent. Make the result smaller, or raise "
            + "akka.raft.max-payload-size, up to 16MiB.";
    }
}
