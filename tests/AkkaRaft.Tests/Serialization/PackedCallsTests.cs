using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Serialization;

/// <summary>Packing is only a representation: each call of a batch keeps all that it has by itself.</summary>
public sealed class PackedCallsTests
{
    static readonly Payload Small = new(7, "put", new byte[] { 1, 2, 3 });
    static readonly ClientRequest Plain = new(1, Small) { Sequence = 5, AnswerWithin = TimeSpan.FromSeconds(2) };
    static readonly ClientReply Done = new(1, ClientOutcome.Ok, new LogIndex(9), Small, null);

    static readonly Dictionary<string, ClientRequest> Requests = new()
    {
        ["a deadline"] = Plain with { AnswerWithin = TimeSpan.FromMilliseconds(70) },
        ["no deadline"] = Plain with { AnswerWithin = TimeSpan.Zero },
        ["a retry"] = Plain with { Retry = 2 },
        ["the owner of its key"] = Plain with { KeyOwner = 77 },
        ["a trace"] = Plain with { Trace = Messages.Span },
        ["another type"] = Plain with { Body = new Payload(8, "other", Small.Bytes) },
        ["a large body"] = Plain with { Body = new Payload(7, "put", new byte[CallRecord.MaxValueBytes + 1]) },
    };

    static readonly Dictionary<string, ClientReply> Replies = new()
    {
        ["no result"] = Done with { Value = null },
        ["a failure"] = Done with { Value = null, Failure = new(FailureEffect.RolledBack, "Overdrawn", "It has 3.") },
        ["a session"] = Done with { Value = null, Session = new SessionGrant(TimeSpan.FromMinutes(1), 16) },
        ["a refusal"] = new(2, ClientOutcome.Overloaded, LogIndex.Zero, null, null) { Refused = RequestCopies.Of(1) },
        ["a large result"] = Done with { Value = new Payload(7, "put", new byte[CallRecord.MaxValueBytes + 1]) },
    };

    public static TheoryData<string> RequestNames => [.. Requests.Keys];

    public static TheoryData<string> ReplyNames => [.. Replies.Keys];

    [Theory, MemberData(nameof(RequestNames))]
    public void A_request_among_plain_ones_keeps(string what)
    {
        var batch = Packed(Plain, Requests[what], Plain);

        ClientFormat.ReadProposals(ClientFormat.Write(batch)).ShouldBeTheSameAs(batch);
    }

    [Theory, MemberData(nameof(ReplyNames))]
    public void A_reply_among_results_keeps(string what)
    {
        var batch = new ClientReplyBatch(Messages.Header.From, LeaderHint.Nobody(), [Done, Replies[what], Done])
            { IsPacked = true };

        ClientFormat.ReadReplies(ClientFormat.Write(batch)).ShouldBeTheSameAs(batch);
    }

    [Fact]
    public void A_batch_may_have_more_types_than_its_table()
    {
        var bodies = Enumerable.Range(0, 300).Select(number => new Payload(7, $"type {number}", Small.Bytes));
        var batch = Packed([.. bodies.Select(body => Plain with { Body = body })]);

        ClientFormat.ReadProposals(ClientFormat.Write(batch)).ShouldBeTheSameAs(batch);
    }

    [Fact]
    public void A_corrupt_body_does_not_get_a_new_checksum()
    {
        var corrupt = Plain with { Body = new Payload(7, "put", Small.Bytes, Small.Checksum + 1) };

        var written = ClientFormat.Write(Packed(Plain, corrupt));

        Should.Throw<Exception>(() => ClientFormat.ReadProposals(written)).Message.ShouldContain("checksum");
    }

    [Fact]
    public void Each_changed_byte_of_the_records_is_noticed()
    {
        var written = ClientFormat.Write(Packed(Plain, Plain));
        var records = Proto.ClientRequestBatch.Parser.ParseFrom(written).Records.Length;

        for (var place = written.Length - records; place < written.Length; place++)
        {
            byte[] changed = [.. written];
            changed[place] ^= 1;
            Should.Throw<Exception>(() => ClientFormat.ReadProposals(changed)).Message.ShouldContain("checksum");
        }
    }

    // That release would ignore the unknown fields, and take the batch for an empty one.
    [Fact]
    public void Its_version_is_one_that_release_0_6_refuses() =>
        Proto.ClientRequestBatch.Parser.ParseFrom(ClientFormat.Write(Packed(Plain, Plain))).Version
            .ShouldBeGreaterThan((uint)Formats.Oldest);

    static ProposeBatch Packed(params ClientRequest[] requests) =>
        new(Messages.Header.Cluster, Messages.Header.Group, requests)
            { Session = new BatchSession(new LogIndex(3), 5), IsOrdered = true, IsPacked = true };
}
