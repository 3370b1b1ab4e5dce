using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using AkkaRaft.Dashboard;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Tool;

/// <summary>
/// Serves the dashboard to browsers on this machine. Its URL contains a secret, because the page acts with the rights
/// of the user who started it, and other local users can reach its port.
/// </summary>
public sealed class LocalPage : IAsyncDisposable
{
    const string Secret = "secret";
    const int SecretDigits = 24;
    const int Tries = 10;

    readonly WebApplication _app;

    LocalPage(WebApplication app, string address) => (_app, Address) = (app, address);

    /// <summary>The secret URL, such as <c>http://localhost:4080/5f0c9a...</c>.</summary>
    public string Address { get; }

    /// <summary>Starts serving the dashboard.</summary>
    /// <param name="client">A client of the group to show.</param>
    /// <param name="port">The port; 0 for a free one.</param>
    /// <param name="commands">Additional buttons of the page.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static Task<LocalPage> Start(RaftClient client, int port, params IEnumerable<RaftDashboardCommand> commands)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(commands);
        List<RaftDashboardCommand> all = [.. commands];
        return Start(client, port, options => all.ForEach(options.Commands.Add));
    }

    internal static async Task<LocalPage> Start(RaftClient client, int port, Action<RaftDashboardOptions> configure)
    {
        for (var tried = 1; ; tried++)
        {
            try
            {
                return await Serve(client, port != 0 ? port : FreePort(), configure);
            }
            catch (IOException) when (port == 0 && tried < Tries)
            {
                // Another process has bound the port first; try another.
            }
        }
    }

    /// <summary>Ends open streams, and stops.</summary>
    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
    }

    static async Task<LocalPage> Serve(RaftClient client, int port, Action<RaftDashboardOptions> configure)
    {
        var secret = RandomNumberGenerator.GetHexString(SecretDigits, lowercase: true);
        // An empty builder ignores the environment, which could add other addresses to listen on.
        // Only in Development does the page serve local browsers without a policy. Here the secret URL guards it.
        var builder = WebApplication.CreateEmptyBuilder(
            new WebApplicationOptions { EnvironmentName = Environments.Development });
        // Bind both 127.0.0.1 and ::1, so that no other process can answer for localhost on this port.
        builder.WebHost.UseKestrelCore().ConfigureKestrel(web => web.ListenLocalhost(port));
        builder.Services.AddRoutingCore();
        builder.Services.AddSingleton<IHostLifetime, NoLifetime>();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Use((context, next) => IsSecret(context.GetRouteValue(Secret), secret) ? next(context) : Refuse(context));
        app.MapRaftDashboard($"/{{{Secret}}}", options =>
        {
            options.LocalBrowsersMayAct = true;
            options.Clients.Add(client);
            configure(options);
        });
        try
        {
            await app.StartAsync();
            return new LocalPage(app, $"http://localhost:{port}/{secret}");
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    // Compares in constant time, to prevent timing attacks.
    static bool IsSecret(object? given, string secret) => CryptographicOperations.FixedTimeEquals(
        Encoding.UTF8.GetBytes(given as string ?? ""), Encoding.UTF8.GetBytes(secret));

    static Task Refuse(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        return context.Response.WriteAsync("Open the full URL that the program printed.\n");
    }

    static int FreePort()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return ((IPEndPoint)listener.LocalEndpoint).Port;
    }

    // The programs handle signals themselves.
    sealed class NoLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
