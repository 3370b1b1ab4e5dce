using System.Net.Mime;
using System.Text.Json;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>Writes the dashboard's HTTP responses.</summary>
internal static class Answers
{
    // Allows only the page's own files, and no inline script or style, so injected markup is inert. An image may
    // be inline, because the page changes its icon when it has lost its server.
    const string ContentPolicy = "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; "
        + "img-src 'self' data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    public static void AddHeaders(HttpResponse response)
    {
        response.Headers.ContentSecurityPolicy = ContentPolicy;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers["Referrer-Policy"] = "no-referrer";
        response.Headers.CacheControl = "no-store";
    }

    public static async Task Write(HttpContext context, string type, ReadOnlyMemory<byte> content)
    {
        context.Response.ContentType = type;
        context.Response.ContentLength = content.Length;
        await context.Response.Body.WriteAsync(content, context.RequestAborted).NoContext();
    }

    public static Task Json<T>(HttpContext context, T value) => Write(context, MediaTypeNames.Application.Json,
        JsonSerializer.SerializeToUtf8Bytes(value, JsonSerializerOptions.Web));

    /// <summary>Writes an error: plain text for people, problem details for the page's script.</summary>
    public static Task Refuse(HttpContext context, int status, string why)
    {
        context.Response.StatusCode = status;
        return context.Request.Headers.Accept.ToString().Contains(MediaTypeNames.Text.Html, StringComparison.Ordinal)
            ? Write(context, "text/plain; charset=utf-8", Encoding.UTF8.GetBytes($"{why}\n"))
            : Write(context, MediaTypeNames.Application.ProblemJson, JsonSerializer.SerializeToUtf8Bytes(
                new { title = ReasonPhrases.GetReasonPhrase(status), status, detail = why }));
    }
}
