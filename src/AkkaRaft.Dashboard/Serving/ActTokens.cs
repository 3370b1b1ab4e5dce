using System.Security.Claims;
using System.Security.Cryptography;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>
/// Anti-forgery tokens for the dashboard's buttons. Only the page can read one, and it is valid for one user and a
/// short time. IAntiforgery does the same with a cookie, and needs services that an application may not have.
/// </summary>
internal sealed class ActTokens(IServiceProvider services)
{
    public const string Header = "RequestVerificationToken";

    static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(5);

    // With the application's keys another instance behind the same address accepts it, too.
    readonly ITimeLimitedDataProtector _protector =
        (services.GetService<IDataProtectionProvider>() ?? new EphemeralDataProtectionProvider())
            .CreateProtector("AkkaRaft.Dashboard.Act").ToTimeLimitedDataProtector();

    public string Make(HttpContext context) => _protector.Protect(UserOf(context.User), Lifetime);

    public bool IsIn(HttpContext context)
    {
        try
        {
            return context.Request.Headers[Header] is [{ Length: > 0 } token]
                && _protector.Unprotect(token) == UserOf(context.User);
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    /// <summary>A text that identifies the user, for tokens and the log. Empty if anonymous.</summary>
    public static string UserOf(ClaimsPrincipal user) => string.Join('\n',
        user.Identities.Where(identity => identity.IsAuthenticated).Select(identity =>
        {
            var id = identity.FindFirst(ClaimTypes.NameIdentifier) ?? identity.FindFirst("sub");
            return $"{identity.AuthenticationType}:{id?.Value}:{identity.Name}";
        }));
}
