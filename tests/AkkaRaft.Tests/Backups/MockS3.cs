using System.Collections.Concurrent;
using AkkaRaft.S3;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Tests.Backups;

/// <summary>An HTTP server on loopback, for answers that the S3 server of the process tests never gives.</summary>
internal sealed class MockS3(WebApplication server) : IAsyncDisposable
{
    public string Endpoint => server.Urls.Single();

    /// <param name="answer">Returns the response's body.</param>
    public static Task<MockS3> Start(Func<HttpRequest, HttpResponse, string> answer) =>
        Serve(MockServer.Answering(answer));

    /// <param name="serve">Reads the request and writes the response, at its own pace.</param>
    public static async Task<MockS3> Serve(RequestDelegate serve) => new(await MockServer.Start(serve));

    /// <summary>A bucket with Object Lock, which accepts an upload only with its checksum.</summary>
    /// <param name="sizes">Gets the size of each upload or part.</param>
    public static Task<MockS3> Locked(ConcurrentQueue<long> sizes) => Start((request, response) =>
    {
        if (request.Method == "DELETE") return "";
        if (request.Method == "POST") return "<Result><UploadId>1</UploadId><ETag>\"0-2\"</ETag></Result>";
#pragma warning disable CA5351 // The protocol prescribes MD5.
        var digest = System.Security.Cryptography.MD5.HashData(request.Body);
#pragma warning restore CA5351
        if (request.Headers.ContentMD5 != Convert.ToBase64String(digest)) return Error(response, 400, "InvalidRequest");
        sizes.Enqueue(request.Body.Length);
        response.Headers.ETag = $"\"{Convert.ToHexStringLower(digest)}\"";
        return "";
    });

    public static string Error(HttpResponse response, int status, string code)
    {
        response.StatusCode = status;
        return $"<Error><Code>{code}</Code><Message>Refused.</Message></Error>";
    }

    public static string Listing(IEnumerable<string> keys, string end = "<IsTruncated>false</IsTruncated>") =>
        $"<ListBucketResult>{string.Concat(keys.Select(key => $"<Contents><Key>{key}</Key></Contents>"))}{end}"
        + "</ListBucketResult>";

    public string LocationOf(string prefix) => $"s3://bucket/{prefix}?endpoint={Endpoint}";

    public S3BackupStore Open(string prefix = "shop", TimeProvider? time = null) =>
        S3BackupStore.OpenWith(LocationOf(prefix), Variable, time);

    public static string? Variable(string name) =>
        name is "AWS_ACCESS_KEY_ID" or "AWS_SECRET_ACCESS_KEY" ? "test" : null;

    public ValueTask DisposeAsync() => server.DisposeAsync();
}
