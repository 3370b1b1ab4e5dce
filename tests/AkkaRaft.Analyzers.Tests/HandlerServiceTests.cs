using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class HandlerServiceTests
{
    [Theory]
    [InlineData("AKR012", "Command([|(Typed c, TimeProvider time) => time.GetUtcNow()|]);")]
    [InlineData("AKR012", "Command((Typed c, TimeProvider time) => time.GetTimestamp());")]
    [InlineData("AKR009", "Command((Do c, List<int> scoped) => { scoped.Add(1); [|_runs|]++; });")]
    [InlineData("AKR009", "Command(Handle); void Handle(Do c, TimeProvider time) { [|_runs|]++; }")]
    public Task A_handler_with_services_is_checked_like_any_other(string rule, string constructor) =>
        Snippet.ShouldReport(rule, Transactional(constructor, "int _runs;"));
}
