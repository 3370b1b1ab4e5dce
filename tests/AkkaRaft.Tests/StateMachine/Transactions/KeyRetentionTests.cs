using AkkaRaft.Tests.Serialization;
using Google.Protobuf;
using IdempotencyRecord = AkkaRaft.Serialization.Proto.IdempotencyRecord;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class KeyRetentionTests : CodecTest
{
    const ulong Ann = 0xA2;
    const ulong Bob = 0xB2;

    static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    public sealed record Price(decimal Amount);

    BareLeader _leader = null!;
    Payload _command = null!;
    int _runs;

    [Fact]
    public void A_shorter_retention_frees_the_space_of_older_keys_at_once_and_keeps_the_younger_ones()
    {
        Start(Formats.Newest);
        for (var key = 1; key <= 3; key++) Run(key);
        _leader.GroupClock = 2 * Hour;
        var stored = Fill();

        Retain(Hour);

        Run(100).ShouldBe(stored + 1);
        Run(4).ShouldBe(4);
    }

    [Fact]
    public void A_longer_retention_applies_to_the_stored_keys()
    {
        Start(Formats.Newest);
        Run(1);

        Retain(TimeSpan.MaxValue);
        _leader.GroupClock = 25 * Hour;

        (Run(2), Run(1)).ShouldBe((2, 1));
    }

    [Fact]
    public void Keys_of_format_6_last_for_a_shorter_retention_from_the_switch_and_no_longer()
    {
        var stored = FillAsInFormat6();
        Retain(Hour);
        Run(100).ShouldBeNull();

        _leader.GroupClock = Hour - TimeSpan.FromTicks(1);
        (Run(100), Run(1)).ShouldBe((null, 1));

        _leader.GroupClock = Hour;
        Run(100).ShouldBe(stored + 1);
    }

    [Fact]
    public void Keys_of_format_6_expire_at_their_own_time()
    {
        var stored = FillAsInFormat6();
        _leader.GroupClock = 23 * Hour;
        (Run(100), Run(1)).ShouldBe((null, 1));

        _leader.GroupClock = 24 * Hour;

        (Run(1), Run(2), Run(1)).ShouldBe((stored + 1, stored + 2, stored + 1));
    }

    /// <summary>Such a key has a hash of the canonical form, in which 10.00 is not 10.</summary>
    [Fact]
    public void A_key_of_format_6_matches_its_command()
    {
        Types.Register<Price>();
        var price = new Price(10.00m);
        var fingerprints = new CommandFingerprints(Codec, new ReplicatedState());
        var sent = new IdempotentPayload(7, Codec.Encode(price, Formats.Newest));
        var stored = fingerprints.Of(price, sent);
        stored.Contracts = ComparableState.ContractsOf(Codec, [typeof(Price)], []);
        stored.Value = System.IO.Hashing.XxHash3.HashToUInt64(Codec.Canonical(price).Span);

        fingerprints.Match(stored, price, sent).ShouldBeTrue();
        var other = new Price(11m);
        fingerprints.Match(stored, other, sent with { Command = Codec.Encode(other, Formats.Newest) }).ShouldBeFalse();
    }

    [Fact]
    public void Each_owner_keeps_its_key_when_that_of_the_first_owner_expires()
    {
        Start(Formats.Newest);
        Run(1, Ann).ShouldBe(1);
        _leader.GroupClock = Hour;
        (Run(1, Bob), Run(1, KeyOwners.Nobody), Run(1, Ann), Run(1, Bob)).ShouldBe((2, 3, 1, 2));

        _leader.GroupClock = 24 * Hour;

        (Run(1, Bob), Run(1, Ann), Run(1, Bob)).ShouldBe((2, 4, 2));
    }

    [Fact]
    public void A_key_from_before_format_8_matches_its_retry_until_it_expires()
    {
        Start(Formats.Integrity);
        Run(1, Ann).ShouldBe(1);

        _leader.Format = Formats.SafeDefaults;
        Run(1, Ann).ShouldBe(1);

        _leader.GroupClock = 24 * Hour;
        (Run(1, Ann), Run(1, Bob)).ShouldBe((2, 3));
    }

    [Theory, InlineData(KeyOwners.Unknown, Ann), InlineData(Ann, KeyOwners.Unknown)]
    public void A_retry_is_applied_once_if_one_attempt_comes_from_a_client_without_owners(ulong first, ulong retry)
    {
        Start(Formats.Newest);

        (Run(1, first), Run(1, retry)).ShouldBe((1, 1));
    }

    [Fact]
    public void Tables_on_disk_have_a_larger_default_limit()
    {
        var onDisk = RaftSettings.Default.WithTableStore(RaftTableStore.Disk);

        RaftSettings.Default.IdempotencyMaxBytes.ShouldBe(256L << 20);
        onDisk.IdempotencyMaxBytes.ShouldBe(16L << 30);
        onDisk.WithIdempotencyMaxBytes(256L << 20).IdempotencyMaxBytes.ShouldBe(256L << 20);
    }

    [Fact]
    public void The_forecast_follows_a_steady_rate_and_ends_with_it()
    {
        var forecast = new AkkaRaft.Node.IdempotencySpaceForecast(24 * Hour);

        for (var second = 0; second < 1000; second++)
            forecast.Add(new IdempotencyUsage(LiveBytes: 100 * second, AddedBytes: 100), TimeSpan.FromSeconds(second));

        forecast.BytesAt(TimeSpan.FromSeconds(1000)).ShouldBe(100 * 86_400);
        forecast.BytesAt(TimeSpan.FromSeconds(1600)).ShouldBe(0);
    }

    void Start(int format)
    {
        _leader = new BareLeader(new PayloadTypes(ActorSystem), format: format);
        _command = _leader.Encode(_leader.Handler(_ => ++_runs));
        Retain(24 * Hour);
    }

    void Retain(TimeSpan retention) =>
        _leader.Rules = _leader.Rules with { Idempotency = new(retention, MaxBytes: 1000) };

    int Fill() => Enumerable.Range(1, 50).First(key => Run(key) is null) - 1;

    /// <summary>Such keys have the time at which they expire, and not that of their command.</summary>
    int FillAsInFormat6()
    {
        Start(Formats.Newest);
        var stored = Fill();
        var (ids, positions) = (new KeyType(typeof(Guid)), new KeyType(typeof((long, Guid))));
        var keys = _leader.Tables.Named("~idempotency-keys", ids.Shape);
        var byExpiry = _leader.Tables.Named("~idempotency-expiry", positions.Shape);
        foreach (var row in keys.Rows.Scan(KeyRange.All).ToList())
        {
            var id = (Guid)ids.Decode(row.Key);
            var record = IdempotencyRecord.Parser.ParseFrom(row.Value.Span);
            record.Expires = (24 * Hour).Ticks;
            keys.Rows.Put(keys.RowOf(row.Key, ValueForm.Bytes, record.ToByteArray()));
            byExpiry.Rows.Remove(positions.Encode((long.MinValue, id)));
            byExpiry.Rows.Put(byExpiry.RowOf(positions.Encode((record.Expires, id)), ValueForm.Bytes, []));
        }

        return stored;
    }

    /// <returns>The number of the run that answers for the key; null if the key is refused.</returns>
    int? Run(int key, ulong owner = KeyOwners.Unknown)
    {
        var payload = new IdempotentPayload((UInt128)key, _command).ToPayload();
        _leader.Evaluate(new Proposal(1, payload) { KeyOwner = owner });
        return (int?)_leader.Decode(_leader.Commit().Single());
    }
}
