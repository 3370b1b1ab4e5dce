using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>
/// Rejects cross-site requests from a browser that may see the page. Without CORS, other sites could not read the
/// responses, but the application may enable CORS for all origins.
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

    /// <summary>For endpoints that only scripts call. Over plain HTTP, browsers omit Sec-Fetch-Site, but a GET has an
    /// Origin only if it is cross-site.</summary>
    public static string? WhyNotForScript(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Origin.Count > 0 ? Refusal : null;
}
