using AkkaRaft.Hosting;
using Microsoft.AspNetCore.Hosting;

namespace AkkaRaft.AspNetCore;

/// <summary>AkkaRaft in tests of a web application.</summary>
public static class RaftWebHostExtensions
{
    /// <inheritdoc cref="RaftHostingExtensions.UseInMemoryRaft" path="/summary" />
    /// <remarks>
    /// <c>new WebApplicationFactory&lt;Program&gt;().WithWebHostBuilder(web => web.UseInMemoryRaft())</c>
    /// </remarks>
    /// <param name="web">The builder of <c>WithWebHostBuilder</c> or <c>ConfigureWebHost</c>.</param>
    public static IWebHostBuilder UseInMemoryRaft(this IWebHostBuilder web)
    {
        ArgumentNullException.ThrowIfNull(web);
        return web.ConfigureServices(services => services.UseInMemoryRaft());
    }
}
