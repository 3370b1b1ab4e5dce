using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Tests.Backups;

/// <summary>Starts the HTTP servers of <see cref="MockS3"/> and <see cref="MockAzure"/>, on loopback.</summary>
internal static class MockServer
{
    /// <param name="serve">Reads the request and writes the response, at its own pace.</param>
    public static async Task<WebApplication> Start(RequestDelegate serve)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        server.Run(serve);
        await server.StartAsync();
        return server;
    }

    /// <param name="answer">Gets the whole request, and returns the response's body.</param>
    public static RequestDelegate Answering(Func<HttpRequest, HttpResponse, string> answer) => async context =>
    {
        using var body = new MemoryStream();
        await context.Request.Body.CopyToAsync(body);
        (body.Position, context.Request.Body) = (0, body);
        var bytes = System.Text.Encoding.UTF8.GetBytes(answer(context.Request, context.Response));
        context.Response.ContentLength ??= bytes.Length;
        await context.Response.Body.WriteAsync(bytes);
    };
}
