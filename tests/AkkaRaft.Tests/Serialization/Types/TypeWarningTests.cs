using System.Text.Json.Serialization;
using Akka.Event;

namespace AkkaRaft.Tests.Serialization.Types;

public sealed class TypeWarningTests(ITestOutputHelper output) : Akka.TestKit.Xunit2.TestKit(output: output)
{
    [Theory]
    [InlineData(typeof(Dictionary<CachesHash, int>), "CachesHash._hash")]
    [InlineData(typeof(List<CachesUnderAnotherName>), "CachesUnderAnotherName._code")]
    [InlineData(typeof(Phase), "Phase.Paid")]
    [InlineData(typeof(Login), "Login.Pin")]
    [InlineData(typeof(Card), "Card.Number")]
    public void A_type_that_round_trips_changed_is_registered_with_one_warning(Type type, string member) =>
        WarningsOf(type, type, typeof(Customer)).ShouldHaveSingleItem().ShouldContain(member);

    [Fact]
    public void Types_that_round_trip_as_they_were_get_none() => WarningsOf(
        typeof(Order), typeof(Checksum), typeof(RecomputesHash), typeof(Currency), typeof(Note)).ShouldBeEmpty();

    List<string> WarningsOf(params Type[] types)
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
        foreach (var type in types) PayloadTypes.Get(Sys).Register(type);
        TestActor.Tell("end");
        return [.. Enumerable.Repeat(0, int.MaxValue).Select(_ => ExpectMsg<object>() as Warning)
            .TakeWhile(warning => warning is not null).Select(warning => $"{warning!.Message}")];
    }

    public sealed class CachesHash(string name)
    {
        readonly int _hash = name.GetHashCode(StringComparison.Ordinal);

        public override int GetHashCode() => _hash;
    }

    public sealed class CachesUnderAnotherName(string name)
    {
        int? _code;

        public override int GetHashCode() => _code ??= name.GetHashCode(StringComparison.Ordinal);
    }

    public sealed class RecomputesHash(string name)
    {
        [NonSerialized]
        int? _hash;

        public override int GetHashCode() => _hash ??= name.GetHashCode(StringComparison.Ordinal);
    }

    public sealed record Checksum(int Hash);

    public sealed class Phase
    {
        public static Phase Paid { get; } = new();
    }

    public sealed record Currency(string Code)
    {
        public static readonly Currency Euro = new("EUR");
    }

    public sealed record Login([property: JsonIgnore] string Pin);

    public sealed record Card([property: Newtonsoft.Json.JsonIgnore] string Number);

    public sealed record Note([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text)
    {
        [JsonIgnore]
        public bool IsEmpty => Text is null;
    }
}
