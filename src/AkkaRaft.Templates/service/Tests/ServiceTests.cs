using System.Net;
using AkkaRaft.AspNetCore;
using Microsoft.AspNetCore.Mvc.Testing;

namespace Raft.Service1.Tests;

/// <summary>The entire service, with an in-memory group.</summary>
public sealed class ServiceTests
{
    [Fact]
    public async Task A_second_buyer_is_refused()
    {
        await using var service = new WebApplicationFactory<Program>().WithWebHostBuilder(web => web.UseInMemoryRaft());
        var http = service.CreateClient();

        Assert.Equal(HttpStatusCode.OK, (await http.PutAsync("/seats/A1?buyer=ann", null)).StatusCode);
        var refused = await http.PutAsync("/seats/A1?buyer=bob", null);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, refused.StatusCode);
        Assert.Contains("Seat A1 is taken.", await refused.Content.ReadAsStringAsync());
        Assert.Equal("ann", await http.GetStringAsync("/seats/A1"));
    }
}
