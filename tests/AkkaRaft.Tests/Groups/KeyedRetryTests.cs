namespace AkkaRaft.Tests.Groups;

/// <summary>Which commands count as a repeat of the one that an idempotency key was stored with.</summary>
public sealed class KeyedRetryTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s\n";

    public sealed record Transfer(decimal Amount, double Fee = 0, DateTimeOffset At = default, DateTime Day = default,
        string Salt = "") : IRaftCommand<int>;

    public sealed class Bank : TransactionalStateMachine
    {
        public Bank()
        {
            var runs = Cell("runs", 0);
            Command((Transfer _) => ++runs.Value);
        }
    }

    [Fact]
    public async Task Equal_values_match_and_the_error_for_others_says_that_the_first_command_was_applied()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Bank>();
        var first = new Transfer(10.0m, 0.0, DateTimeOffset.UnixEpoch, DateTime.UnixEpoch);
        await client.Propose(first.WithIdempotencyKey("a"));

        Transfer[] equal =
        [
            first with { Amount = 10m }, first with { Amount = 10.00m }, first with { Fee = -0.0 },
            first with { At = first.At.ToOffset(TimeSpan.FromHours(9)) },
            first with { Day = DateTime.SpecifyKind(first.Day, DateTimeKind.Unspecified) },
        ];
        foreach (var repeat in equal) (await client.Propose(repeat.WithIdempotencyKey("a"))).ShouldBe(1);
        foreach (var amount in new[] { 1m, 100m, 10.01m })
            (await Should.ThrowAsync<CommandRejectedException>(
                    client.Propose((first with { Amount = amount }).WithIdempotencyKey("a"))))
                .Message.ShouldContain("a new key would apply it twice");
    }

    [Fact]
    public async Task A_fingerprint_is_compared_in_place_of_the_values()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Bank>();
        Task<int> Send(string key, string? fingerprint) => client.Propose(
            new Transfer(1, Salt: $"{Guid.NewGuid()}").WithIdempotencyKey(key, scope: null, fingerprint));

        (await Send("a", "ann"), await Send("a", "ann")).ShouldBe((1, 1));
        (await Should.ThrowAsync<CommandRejectedException>(Send("a", "bob"))).KeyError
            .ShouldBe(IdempotencyKeyError.Reused);
        // A deployment has removed or added the fingerprint between two attempts.
        (await Send("a", null), await Send("b", null), await Send("b", "bob")).ShouldBe((1, 2, 2));
    }

    [Fact]
    public async Task A_rate_that_would_fill_the_space_within_the_retention_is_reported_long_before()
    {
        await using var cluster = new LocalCluster(1, more: Patient + "akka.raft.idempotency.max-bytes = 1MiB");
        var group = cluster.Start<Bank>(1);
        for (var i = 0; i < 100; i++) await group.Propose(new Transfer(1).WithIdempotencyKey("repeated"));
        (await group.GetStatus()).Actions.Findings().ShouldBeEmpty();

        for (var i = 0; i < 100; i++) await group.Propose(new Transfer(1).WithIdempotencyKey($"{i}"));

        (await group.Diagnose()).OddNodes.Findings.ShouldHaveSingleItem().Verdict
            .ShouldContain("idempotency.max-bytes");
    }
}
