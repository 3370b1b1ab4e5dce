using AkkaRaft.Client;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.Tests.Serialization;

/// <summary>Nodes use a hand-written reader and writer of transactions, and the tool uses the generated code.</summary>
public sealed class TransactionFormatTests
{
    static readonly Proto.WriteTarget[] Targets =
    [
        new() { Name = "a", KeyShape = "(text)", Form = new() { Serializer = 17, Manifest = "S" } },
        new() { Name = "a", KeyShape = "(text)", Form = new() { Serializer = 4 } },
        new() { Name = "a", KeyShape = "(text)" },
        new() { Name = "größe", KeyShape = "()", Form = new() { Serializer = -3, Manifest = new string('m', 200) } },
        new() { Name = "feed" },
    ];

    // Lengths on both sides of each size of a varint.
    static readonly Gen<ByteString> Bytes = Gen.OneOf(0, 1, 20, 127, 128, 16_383, 16_384).Select(Gen.Byte,
        (length, value) => ByteString.CopyFrom(Enumerable.Repeat(value, length).ToArray()));

    static readonly Gen<ByteString> Key = Gen.Byte.Array[0, 200].Select(bytes => ByteString.CopyFrom(bytes));

    static readonly Gen<Proto.Write> Write = Gen.OneOf(
        Gen.OneOf(1u, 2u, 4u).Select(Key, Bytes, (target, key, value) => Of(WriteKind.Put, target, key, value)),
        Gen.OneOf(WriteKind.Put, WriteKind.Remove).Select(Key, (kind, key) => Of(kind, 3, key, ByteString.Empty)),
        Gen.Const(() => Of(WriteKind.Clear, 3, ByteString.Empty, ByteString.Empty)),
        Gen.OneOf(WriteKind.SetTimer, WriteKind.Send)
            .Select(Key, Bytes, (kind, key, value) => Of(kind, 0, key, value)),
        Key.Select(key => Of(WriteKind.CancelTimer, 0, key, ByteString.Empty)),
        Key.Select(Bytes, (key, value) => Of(WriteKind.Publish, 5, key, value)));

    static readonly Gen<MachineNote?> Cause = Gen.OneOf(
        Gen.Const((MachineNote?)null),
        Gen.Const<MachineNote?>(new TimerFired("expiry", new LogIndex(7), long.MaxValue)),
        Gen.Const<MachineNote?>(new DeliveryEnded(new ActionOrdinal(9, 2), null, null)),
        Gen.Const<MachineNote?>(new DeliveryEnded(new ActionOrdinal(9, 0), null, "refused")));

    [Fact]
    public void The_reader_and_the_writer_reproduce_the_bytes_of_the_generated_code() =>
        Write.List[0, 8].List[1, 3].Select(Cause, Bytes, Gen.Int[0, 4]).Sample((batch, cause, result, outcome) =>
        {
            // Both keep targets from one transaction to the next.
            var reader = new TransactionReader(new TableStore(new ApplyScope(), new ReplicatedState(), 1));
            var writer = new TransactionWriter();
            var answer = outcome == 1 ? new Payload(4, result.IsEmpty ? "" : "Receipt", result.Memory) : null;
            var failure = outcome == 2 ? new CommandFailure(FailureEffect.RolledBack, "Error", "nö") : null;
            foreach (var writes in batch)
            {
                var generated = WithTargets(writes);
                generated.Cause = cause is null ? null : NoteFormat.Write(cause);
                generated.Result = answer is null ? null : EntryFormat.Write(answer);
                generated.Failure = failure is null ? null : NoteFormat.Write(failure);
                generated.IsSkipped = outcome == 3;
                if (outcome == 4) (generated.Repeats, generated.IsResultDropped) = (300, result.IsEmpty);
                var payload = new Payload(Payload.TransactionId, "Pay", generated.ToByteArray());

                var read = reader.Read(payload);

                (read.Cause, read.Result, read.Failure, read.IsSkipped)
                    .ShouldBe((cause, answer, failure, outcome == 3));
                read.Writes.Select(write => (write.Kind, write.Table?.Name ?? write.Feed,
                    ByteString.CopyFrom(write.Key), ByteString.CopyFrom(write.Value))).ShouldBe(writes.Select(write =>
                    (write.Kind, Targets.ElementAtOrDefault((int)write.Target - 1)?.Name, write.Key, write.Value)));
                writer.Write(read, "Pay").ShouldBe(payload);
            }
        }, iter: 300);

    [Theory]
    [InlineData("/w==")]   // no message
    [InlineData("GgQIARAJ")]   // a put into a table that it does not name
    [InlineData("GgIIBg==")]   // an outbox message without an id
    public void An_invalid_transaction_is_shown_as_its_bytes(string base64)
    {
        var payload = new Payload(Payload.TransactionId, "Pay", Convert.FromBase64String(base64));

        Shown(payload).Json.ShouldBe($$"""{"serializer":-7465,"base64":"{{base64}}"}""");
    }

    [Fact]
    public void An_obsolete_firing_is_shown_as_skipped_and_without_a_type()
    {
        var shown = Shown(new TransactionWriter().Write(new Transaction([]) { IsSkipped = true }, ""));

        (shown.Type, shown.Json).ShouldBe((null, """{"skipped":true,"writes":[]}"""));
        Tool.StoredText.TextOf(shown).ShouldEndWith("Z  command  skipped");
    }

    [Fact]
    public void A_transaction_whose_fragments_were_compacted_is_shown_with_its_size() =>
        Tool.StoredText.TextOf(Shown(PayloadReference.To(new Payload(Payload.TransactionId, "Pay", new byte[9]))))
            .ShouldEndWith("Z  Pay  bytes: 9  compacted");

    static RaftStoredEntry Shown(Payload payload) => StoredEntries.Of(
        [new CommandEntry(new EntryId(new LogIndex(1), new Term(1)), DateTimeOffset.UnixEpoch, payload)], raw: false)
        .Single();

    static Proto.Write Of(WriteKind kind, uint target, ByteString key, ByteString value) =>
        new() { Kind = kind, Target = target, Key = key, Value = value };

    // A transaction lists the targets that it uses, in the order of their first use.
    static Proto.Transaction WithTargets(List<Proto.Write> writes)
    {
        var used = writes.Select(write => write.Target).Where(target => target > 0).Distinct().ToList();
        return new Proto.Transaction
        {
            Targets = { used.Select(target => Targets[target - 1]) },
            Writes = { writes.Select(one => Of(one.Kind, (uint)(used.IndexOf(one.Target) + 1), one.Key, one.Value)) },
        };
    }
}
