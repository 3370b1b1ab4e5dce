using System.Net;
using System.Net.ServerSentEvents;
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

    [Fact]
    public async Task The_live_endpoint_reports_a_sale()
    {
        await using var service = new WebApplicationFactory<Program>().WithWebHostBuilder(web => web.UseInMemoryRaft());
        var http = service.CreateClient();
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await using var stream = await http.GetStreamAsync("/seats/A1/live", patience.Token);
        await using var events = SseParser.Create(stream).EnumerateAsync(patience.Token).GetAsyncEnumerator();

        Assert.True(await events.MoveNextAsync());
        Assert.Equal("", events.Current.Data);

        await http.PutAsync("/seats/A1?buyer=ann", null);
        Assert.True(await events.MoveNextAsync());
        Assert.Equal("ann", events.Current.Data);
    }
}
