using System.Text.Json.Nodes;
using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Dashboard.Tests.Serving;

/// <summary>No text of a user or node can become markup, whatever shows it.</summary>
public sealed class HostileTextTests
{
    const string Markup = "</script><img src=x onerror=alert(1)>";

    [Fact]
    public async Task The_data_have_no_markup_of_addresses_and_errors()
    {
        await using var cluster = new LocalCluster(1, "dashboard-hostile");
        var group = cluster.Start<Hostile>(1);
        await Should.ThrowAsync<Exception>(async () => await group.WhenReady);
        await group.WhenStopped;
        var client = RaftClient.Create(cluster.SystemOf(1),
            group.Client.Settings.WithContactPoints([.. group.Client.Settings.ContactPoints,
                new RaftMember(new NodeId("2"), "<img>:4051")]));
        await using var page = await ServedPage.Start(options => options.Clients.Add(client));

        var text = await Eventually.Holds("the error is shown twice", () => page.Browser.GetStringAsync("/raft/data"),
            data => data.Split("onerror").Length > 2);
        var shown = JsonNode.Parse(text)!["groups"]![0]!;

        text.ShouldNotContain('<');
        shown["nodes"]![0]!["whyStopped"]!.GetValue<string>().ShouldContain(Markup);
        shown["nodes"]![1]!["address"]!.GetValue<string>().ShouldBe("<img>:4051");
        shown["events"]!.AsArray().ShouldContain(happened => happened!["text"]!.GetValue<string>().Contains(Markup));
    }

    [Fact]
    public async Task The_pages_own_path_never_becomes_markup()
    {
        await using var page = await ServedPage.Start(pattern: "/{any}");

        var text = await page.Browser.GetStringAsync("/%22%3E%3Cscript%3E");

        text.ShouldNotContain("\"><script>", Case.Sensitive);
        text.ShouldContain("data-base=\"./%22%3E%3Cscript%3E\"");
    }

    [Theory]
    [InlineData("/raft", "./raft")]
    [InlineData("/raft/", ".")]
    public async Task The_page_finds_its_files_below_itself(string path, string below)
    {
        await using var page = await ServedPage.Start();

        var text = await page.Browser.GetStringAsync(path);

        text.ShouldContain($"data-base=\"{below}\"");
        text.ShouldNotContain("{{");
    }

    public sealed class Hostile : RaftStateMachine
    {
        public Hostile() => throw new InvalidOperationException(Markup);
    }
}
