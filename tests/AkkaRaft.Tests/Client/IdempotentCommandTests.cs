using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Client;

public sealed class IdempotentCommandTests(ITestOutputHelper output) : ClientTestKit(output)
{
    [Fact]
    public void A_null_key_is_no_key()
    {
        var command = new Add(1);

        command.WithIdempotencyKey(null, scope: "ann").ShouldBeSameAs(command);
    }

    [Theory, InlineData(0, 'k'), InlineData(2, ' '), InlineData(256, 'k')]
    public void An_invalid_key_is_rejected_before_anything_is_sent(int length, char letter)
    {
        var client = NewClientOf(leader: 1, term: 7);

        var proposal = client.Propose<long>(new Add(1).WithIdempotencyKey(new string(letter, length)));

        FailureOf<CommandRejectedException>(proposal).KeyError.ShouldBe(IdempotencyKeyError.Invalid);
        ExpectNothingSent(1);
    }

    /// <summary>Clients of all later releases must derive the same digest, or a retry would be applied again.</summary>
    [Fact]
    public void The_digest_of_a_key_is_fixed_and_separates_scopes()
    {
        UInt128 Digest(string key, string? scope) =>
            ((IdempotentCommand)new Add(1).WithIdempotencyKey(key, scope)).Digest();

        $"{Digest("order-1", "ann"):x32}".ShouldBe("9116dfde3bd2021b37111936ed624b21");
        new[] { Digest("ab", null), Digest("a", "b"), Digest("b", "a"), Digest("\ud800", null), Digest("\ud801", null) }
            .ShouldBeUnique();
    }

    [Theory, InlineData("k", "again with the same idempotency key"), InlineData(null, "WithIdempotencyKey(key)")]
    public void An_unknown_outcome_says_how_to_retry(string? key, string advice)
    {
        var client = NewClientOf(leader: 1, term: 7);
        var proposal = client.Propose<long>(new Add(1).WithIdempotencyKey(key));
        ExpectProposals(1);

        Pass(Timeout);

        var unknown = FailureOf<OutcomeUnknownException>(proposal);
        unknown.HasIdempotencyKey.ShouldBe(key is not null);
        unknown.Message.ShouldContain("did not answer");
        unknown.Message.ShouldContain(advice);
    }
}
