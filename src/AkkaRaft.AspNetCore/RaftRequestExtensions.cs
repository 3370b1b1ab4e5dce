using System.Security.Claims;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.AspNetCore;

/// <summary>Reads from an HTTP request what a command needs.</summary>
public static class RaftRequestExtensions
{
    /// <summary>
    /// The <c>Idempotency-Key</c> header and the signed-in user, to pass on with a command:
    /// <c>bank.Propose(payment.WithIdempotencyKey(request.IdempotencyKey()))</c>.
    /// </summary>
    /// <remarks>
    /// A user is known by the claim <c>NameIdentifier</c> or <c>sub</c>, or else by the name, and by its issuer.
    /// </remarks>
    /// <param name="request">The request.</param>
    /// <returns>The key, without surrounding quotes; null if the request has no such header.</returns>
    /// <exception cref="CommandRejectedException">It has several. <c>UseRaft</c> answers 400.</exception>
    public static RequestKey? IdempotencyKey(this HttpRequest request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var values = request.Headers["Idempotency-Key"];
        if (values.Count > 1)
            throw new CommandRejectedException($"The request has {values.Count} Idempotency-Key headers. Nothing was "
                + "sent. Send one.") { KeyError = IdempotencyKeyError.Invalid };
        if (values is not [{ } value]) return null;
        // The header is specified as a quoted string, and many clients omit the quotes.
        return new RequestKey(value is ['"', .. var quoted, '"'] ? quoted : value, IdOf(request.HttpContext.User));
    }

    // Other claims are no substitute: a renewed token changes some, and its retry would then be applied again.
    static string? IdOf(ClaimsPrincipal user)
    {
        var identities = user.Identities.Where(identity => identity.IsAuthenticated).ToList();
        if (identities.Count == 0) return null;
        var claims =
            from identity in identities
            from type in (string[])[ClaimTypes.NameIdentifier, "sub", identity.NameClaimType]
            from claim in identity.FindAll(type)
            where claim.Value.Length > 0
            select $"{Uri.EscapeDataString(claim.Issuer)}/{claim.Value}";
        return claims.FirstOrDefault() ?? "";
    }
}
