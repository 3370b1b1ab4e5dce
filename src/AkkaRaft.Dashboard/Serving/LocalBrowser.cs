using System.Net;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>
/// Whether a request comes from a browser on this machine. The remote address is not enough: a proxy on this machine
/// forwards everybody's requests, and any site may give its own name the address 127.0.0.1 (DNS rebinding). A proxy
/// that speaks HTTP/1.1, sends the host name localhost and adds no header looks like a browser.
/// </summary>
internal static class LocalBrowser
{
    // Not 127.0.0.1: by default nginx sends the address in its proxy_pass as the host, and no header of its own.
    const string Name = "localhost";

    // ASP.NET Core itself replaces X-Forwarded-For by X-Original-For once it has read it.
    static readonly string[] ProxyHeaders = ["Forwarded", "Via", "X-Real-IP", "X-Forwarded-", "X-Original-"];

    /// <summary>The message that refuses the request; null if it comes from a local browser.</summary>
    public static string? WhyNot(HttpContext context, string option)
    {
        var forwarded = context.Request.Headers.Keys.FirstOrDefault(name =>
            ProxyHeaders.Any(prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)));
        var why = context.Connection.RemoteIpAddress is not { } from || !IPAddress.IsLoopback(from)
                ? "this request comes from another machine"
            : !Name.Equals(context.Request.Host.Host, StringComparison.OrdinalIgnoreCase)
                ? "this request is for another host name"
            : HttpProtocol.IsHttp10(context.Request.Protocol)
                ? "this request came through a proxy (browsers do not speak HTTP/1.0)"
            : forwarded is not null ? $"this request came through a proxy (it has the header {forwarded})"
            : null;
        return why is null ? null : "Access is limited to browsers on the server's own machine, at http://localhost, "
            + $"and {why}. To allow other users, set the authorization policy that they must meet: "
            + $"{HowToAllow(option)}.";
    }

    public static string HowToAllow(string option) =>
        $"app.MapRaftDashboard(\"/raft\", options => options.{option} = \"...\")";
}
