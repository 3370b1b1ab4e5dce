using Microsoft.AspNetCore.Http;

namespace AkkaRaft.AspNetCore;

/// <summary>Reads from an HTTP request what a command needs.</summary>
public static class RaftRequestExtensions
{
    /// <summary>
    /// The <c>Idempotency-Key</c> header, to pass on with a command:
    /// <c>bank.Propose(payment.WithIdempotencyKey(request.IdempotencyKey()))</c>.
    /// </summary>
    /// <param name="request">The request.</param>
    /// <returns>The header's value, without surrounding quotes; null if the request has no such header.</returns>
    /// <exception cref="CommandRejectedException">It has several. <c>UseRaft</c> answers 400.</exception>
    public static string? IdempotencyKey(this HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var values = request.Headers["Idempotency-Key"];
        if (values.Count > 1)
            throw new CommandRejectedException($"The request has {values.Count} Idempotency-Key headers. Nothing was "
                + "sent. Send one.") { KeyError = IdempotencyKeyError.Invalid };
        // The header is specified as a quoted string, and many clients omit the quotes.
        return values.Count == 0 ? null : values[0] is ['"', .. var quoted, '"'] ? quoted : values[0];
    }
}
