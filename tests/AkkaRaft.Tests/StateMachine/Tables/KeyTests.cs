namespace AkkaRaft.Tests.StateMachine.Tables;

public sealed class KeyTests
{
    static readonly Gen<string> Text = Gen.String[Gen.Char["\0\u0001aAzé\uffff"], 0, 4];

    [Fact]
    public void Bytes_sort_as_values_do_and_read_back()
    {
        SortsAlike(Gen.Long);
        SortsAlike(Gen.ULong);
        SortsAlike(Gen.Int[-300, 300]);
        SortsAlike(Gen.Bool);
        SortsAlike(Gen.Double);
        SortsAlike(Gen.Decimal);
        SortsAlike(Gen.Guid);
        SortsAlike(Gen.TimeSpan);
        SortsAlike(Gen.DateOnly);
        SortsAlike(Gen.DateTimeOffset);
        SortsAlike(Gen.Enum<DayOfWeek>());
        SortsAlike(Text, StringComparer.Ordinal);
        SortsAlike(Gen.Select(Text, Gen.Int[-2, 2]), Comparer<(string, int)>.Create((one, other) =>
            string.CompareOrdinal(one.Item1, other.Item1) is var order and not 0 ? order : one.Item2 - other.Item2));
    }

    /// <summary>Stored tables depend on these bytes (docs/internals/formats.md).</summary>
    [Fact]
    public void The_bytes_stay_the_same()
    {
        Hex(("a\0", 0, 256, -1, true, (string?)null)).ShouldBe("026100ff00" + "14" + "160100" + "13fe" + "27" + "00");
        Hex(new Guid("00112233-4455-6677-8899-aabbccddeeff")).ShouldBe("3000112233445566778899aabbccddeeff");
        Hex(new Seat("a", 1)).ShouldBe("0261001501");
    }

    [Fact]
    public void Equal_values_are_one_key()
    {
        Hex(-0d).ShouldBe(Hex(0d));
        Hex(1.50m).ShouldBe(Hex(1.5m));
        Hex(DateTimeOffset.UnixEpoch.ToOffset(TimeSpan.FromHours(2))).ShouldBe(Hex(DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void A_key_without_a_shared_order_or_too_long_is_refused()
    {
        var none = AkkaRaft.Serialization.PayloadConverters.BuiltIn;
        Should.Throw<ArgumentException>(() => new KeyType(typeof(Uri)).Bind(none))
            .Message.ShouldContain("cannot be a key");
        Should.Throw<ArgumentException>(() => new KeyType(typeof((int, List<int>))).Bind(none));
        Should.Throw<ArgumentException>(() => Hex(new string('a', 5000))).Message.ShouldContain("at most 4096");
        Should.Throw<ArgumentException>(() => Hex("\ud800"));
    }

    static string Hex<T>(T key) where T : notnull => Convert.ToHexStringLower(new KeyType(typeof(T)).Encode(key));

    static void SortsAlike<T>(Gen<T> values, IComparer<T>? order = null) where T : notnull
    {
        var type = new KeyType(typeof(T));
        Gen.Select(values, values).Sample((one, other) =>
        {
            byte[] bytes = [.. type.Encode(one)];
            Math.Sign(bytes.AsSpan().SequenceCompareTo(type.Encode(other)))
                .ShouldBe(Math.Sign((order ?? Comparer<T>.Default).Compare(one, other)));
            type.Decode(bytes).ShouldBe(one);
        }, iter: 1000);
    }

    sealed record Seat(string Row, int Number);
}
