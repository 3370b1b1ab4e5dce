using AkkaRaft.Azure;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Tests.Backups;

/// <summary>An HTTP server on loopback, for answers that Azurite never gives.</summary>
internal sealed class MockAzure(WebApplication server) : IAsyncDisposable
{
    public const string Signature = "hidden";

    public string ConnectionString =>
        $"BlobEndpoint={server.Urls.Single()}/account;SharedAccessSignature=sv=2026-02-06&sig={Signature}";

    /// <param name="answer">Returns the response's body.</param>
    public static Task<MockAzure> Start(Func<HttpRequest, HttpResponse, string> answer) =>
        Serve(MockServer.Answering(answer));

    /// <param name="serve">Reads the request and writes the response, at its own pace.</param>
    public static async Task<MockAzure> Serve(RequestDelegate serve) => new(await MockServer.Start(context =>
    {
        var (request, response) = (context.Request, context.Response);
        response.StatusCode = request.Method switch { "PUT" => 201, "DELETE" => 202, _ => 200 };
        response.Headers["x-ms-request-id"] = "1";
        response.Headers.ETag = "\"1\"";
        response.Headers.LastModified = "Tue, 01 Jan 2030 00:00:00 GMT";
        response.ContentType = "application/xml";
        return serve(context);
    }));

    /// <summary>Repeats the request's address, as some errors of real servers do.</summary>
    public static string Error(HttpResponse response, int status, string code)
    {
        response.StatusCode = status;
        response.Headers["x-ms-error-code"] = code;
        var address = System.Security.SecurityElement.Escape($"{response.HttpContext.Request.QueryString}");
        return $"<Error><Code>{code}</Code><Message>Refused {address}</Message></Error>";
    }

    /// <param name="keys">One that ends with a slash is a folder.</param>
    /// <param name="marker">Continues the listing.</param>
    public static string Listing(IEnumerable<string> keys, string marker = "")
    {
        var items = keys.Select(key => key.EndsWith('/') ? $"<BlobPrefix><Name>{key}</Name></BlobPrefix>"
            : $"<Blob><Name>{key}</Name><Properties><Etag>1</Etag></Properties></Blob>");
        return $"<EnumerationResults><Blobs>{string.Concat(items)}</Blobs><NextMarker>{marker}</NextMarker>"
            + "</EnumerationResults>";
    }

    public AzureBackupStore Open(TimeProvider? time = null) => new("azure://backups/shop",
        new AzureAccess { ConnectionString = ConnectionString, Time = time ?? TimeProvider.System });

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
