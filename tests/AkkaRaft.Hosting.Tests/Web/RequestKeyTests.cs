namespace AkkaRaft.Hosting.Tests.Web;

/// <summary>Idempotency keys that an endpoint builds from the text of a request's key.</summary>
public sealed class RequestKeyTests
{
    static readonly RequestKey Ann = new("1", "shop/Ann Müller");

    /// <summary>With another digest, a retry would miss an attempt that release 0.6 has stored.</summary>
    [Theory, InlineData(null), InlineData("shop")]
    public void The_user_changes_the_owner_of_a_derived_key_but_not_its_digest(string? scope)
    {
        var derived = Keyed($"debit-{Ann}-fee", scope);

        derived.Digest().ShouldBe(Keyed("debit-1-fee", scope).Digest());
        var whole = (IdempotentCommand)new object().WithIdempotencyKey(Ann with { Value = "debit-1-fee" }, scope);
        derived.Owner.ShouldBe(whole.Owner);
    }

    [Fact]
    public void The_text_is_valid_in_a_header_and_does_not_show_the_user() =>
        $"{Ann}".ShouldMatch("^1[-~a-z0-9]+$");

    [Fact]
    public void The_text_of_an_anonymous_key_is_its_value() => $"{new RequestKey("1", null)}".ShouldBe("1");

    [Theory, InlineData(null), InlineData("shop/bob")]
    public void A_header_cannot_name_another_user(string? user)
    {
        var copied = new RequestKey($"{Ann}", user);

        foreach (var text in new[] { $"{copied}", copied.Value, $"{copied with { Value = $"{Ann}" }}" })
            Keyed(text).Digest().ShouldNotBe(Keyed($"{Ann}").Digest());
    }

    [Fact]
    public void A_text_with_two_users_belongs_to_neither()
    {
        var (bob, blankOfBob) = (Ann with { User = "shop/bob" }, new RequestKey("", "shop/bob"));

        new[] { Keyed($"{Ann}").Owner, Keyed($"{bob}").Owner, Keyed($"{Ann}{blankOfBob}").Owner }.ShouldBeUnique();
    }

    [Fact]
    public void The_text_of_a_user_without_an_id_needs_a_scope() =>
        Should.Throw<ArgumentException>(() => Keyed($"{Ann with { User = "" }}")).Message.ShouldContain("scope");

    static IdempotentCommand Keyed(string key, string? scope = null) =>
        (IdempotentCommand)new object().WithIdempotencyKey(key, scope);
}
