using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>
/// Keeps out scripts of other sites in a browser that may see the page. Without CORS they could not read the answers,
/// but the application may allow it to all origins.
/// </summary>
internal static class OtherSites
{
    const string Refusal = "Cross-site requests are not allowed.";

    public static string? WhyNot(HttpRequest request)
    {
        string? from = request.Headers["Sec-Fetch-Site"];
        string? how = request.Headers["Sec-Fetch-Mode"];
        // Links from elsewhere are fine.
        return from is null or "same-origin" or "none" || (how == "navigate" && HttpMethods.IsGet(request.Method))
            ? null
            : Refusal;
    }

    /// <summary>For what only scripts ask. Over plain HTTP browsers do not say where a script comes from, except to
    /// another site.</summary>
    public static string? WhyNotTell(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Origin.Count > 0 ? Refusal : null;
}
