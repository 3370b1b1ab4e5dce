using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AkkaRaft.Dashboard.Tests.Serving;

/// <summary>The header User names the user and the role. Policy "ops" wants any, policy "lead" wants ada.</summary>
internal sealed class NamedUsers(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory log,
    UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, log, encoder)
{
    public static void Add(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthentication("named").AddScheme<AuthenticationSchemeOptions, NamedUsers>("named", null);
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("ops", policy => policy.RequireAuthenticatedUser())
            .AddPolicy("lead", policy => policy.RequireUserName("ada"));
    }

    protected override Task<AuthenticateResult> HandleAuthenticateAsync() => Task.FromResult(
        Request.Headers["User"].ToString() is { Length: > 0 } name
            ? AuthenticateResult.Success(new AuthenticationTicket(new ClaimsPrincipal(
                new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, name)], "named")), "named"))
            : AuthenticateResult.NoResult());
}
