using System.Runtime.Serialization;
using Akka.Serialization;
using AkkaRaft.Protocol;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Serialization;

public sealed class FormatTests : IDisposable
{
    readonly ExtendedActorSystem _system = TestSystems.Start();
    readonly RaftWireSerializer _wire;
    readonly RaftJournalSerializer _journal;

    public FormatTests()
    {
        _wire = (RaftWireSerializer)_system.Serialization.FindSerializerForType(typeof(PeerMessage));
        _journal = (RaftJournalSerializer)_system.Serialization.FindSerializerForType(typeof(EntriesAppended));
    }

    public static TheoryData<string> WireNames => [.. Messages.Wire.Keys];

    public static TheoryData<string> JournalNames => [.. Messages.Journal.Keys];

    public void Dispose() => TestSystems.Stop(_system);

    [Theory, MemberData(nameof(WireNames))]
    public void Wire_message_keeps_its_bytes(string name)
    {
        var message = Messages.Wire[name];

        var (manifest, bytes) = GoldenFile.Check("wire-" + name, _wire.Manifest(message), _wire.ToBinary(message));

        _wire.FromBinary(bytes, manifest).ShouldBeTheSameAs(message);
    }

    [Theory, MemberData(nameof(JournalNames))]
    public void Journal_event_keeps_its_bytes(string name)
    {
        var written = Messages.Journal[name];

        var (manifest, bytes) = GoldenFile.Check("journal-" + name, _journal.Manifest(written),
            _journal.ToBinary(written));

        _journal.FromBinary(bytes, manifest).ShouldBeTheSameAs(written);
    }

    /// <summary>Repeated here because golden files can be rewritten.</summary>
    [Fact]
    public void Manifests_stay_the_same()
    {
        Manifests(Messages.Wire, _wire).ShouldBe(
        [
            "AE append-entries", "AP archive-progress",
            "AR append-entries-reply-accepted", "AS attempt-survived", "CQ verify-request",
            "CR client-reply-batch", "CY verify-reply", "DQ digest-request", "DR digest-reply",
            "EQ changes-request", "ER changes-reply", "EW readers-waiting", "FQ piece-request",
            "FR piece", "GQ purge-request", "GR greeting", "GY purge-reply",
            "HQ activity-request", "HR activity-reply",
                "IR install-snapshot-reply-installed",
            "IS install-snapshot", "JP join-probe",
            "KC backup-piece", "KP backup-piece-request", "KQ backup-request", "KR backup-reply-format-2",
            "LC watch-check", "LN watch-notice",
            "LQ leader-request", "LR leader-reply", "MB message-bundle", "MQ membership-request",
            "MR membership-reply", "ND request-denied", "NQ groups-request", "NR groups-reply", "NX identity-refused",
            "OQ actions-request", "OR actions-reply", "PB propose-batch", "PU pulse",
            "QB query-batch", "RQ read-index-request", "RY read-index-reply", "SQ status-request", "SR status-reply",
            "TN timeout-now",
            "TQ transfer-request", "TR transfer-reply", "UQ clock-request", "UR clock-reply",
            "VQ vote-request", "VR vote-reply", "WQ outcome-request", "WR outcome-reply",
            "XQ explain-request", "XR explain-reply-gone", "XX unreadable",
            "YQ resync-request", "YR resync-reply", "ZE edit-batch", "ZQ inspection-batch",
        ]);
        Manifests(Messages.Journal, _journal).ShouldBe(
        [
            "EA entries-appended", "IR identity-recorded", "LC log-compacted", "LN log-restarted", "LS log-started",
            "SC snapshot-chunk",
            "SD snapshot-directory", "TC term-changed",
        ]);

        static IEnumerable<string> Manifests<T>(IReadOnlyDictionary<string, T> samples,
            SerializerWithStringManifest serializer) where T : notnull =>
            samples.GroupBy(sample => serializer.Manifest(sample.Value), sample => sample.Key)
                .Select(same => $"{same.Key} {same.Min(StringComparer.Ordinal)}").Order(StringComparer.Ordinal);
    }

    [Fact]
    public void Every_message_and_event_has_a_golden_file()
    {
        Type[] kinds = [typeof(IRaftWireMessage), typeof(RaftMessage), typeof(JournalEvent)];
        var all = typeof(PeerMessage).Assembly.GetTypes()
            .Where(t => !t.IsAbstract && t != typeof(PeerMessage) && kinds.Any(k => k.IsAssignableFrom(t)));
        var wire = Messages.Wire.Values.Select(m => m is PeerMessage p ? p.Message.GetType() : m.GetType());
        var journal = Messages.Journal.Values.Select(e => e.GetType());

        all.Except(wire).Except(journal).ShouldBeEmpty();
        string[] others = ["payload-", "snapshot-", "backup-"];
        GoldenFile.Names.Where(n => !others.Any(other => n.StartsWith(other, StringComparison.Ordinal)))
            .ShouldBe(Messages.Wire.Keys.Select(k => "wire-" + k)
                .Concat(Messages.Journal.Keys.Select(k => "journal-" + k)).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Unreadable_message_survives_akkas_check_of_every_message()
    {
        var probe = _system.ActorOf(Props.Create(() => new Echo()));

        var answer = await probe.Ask<UnreadableMessage>(Messages.Wire["unreadable"], TimeSpan.FromSeconds(10));

        answer.ShouldBe(Messages.Wire["unreadable"]);
    }

    [Fact]
    public void Command_bytes_are_not_copied_on_the_way_in()
    {
        var written = Messages.Peer(new AppendEntries(Messages.Header.From, new Term(7), 1, EntryId.Zero,
            [new CommandEntry(Messages.Id(1, 1), Messages.Time, new Payload(7462, "T", new byte[1_000_000]))],
            LogIndex.Zero));
        var bytes = _wire.ToBinary(written);
        _wire.FromBinary(bytes, "AE");

        var before = GC.GetAllocatedBytesForCurrentThread();
        var read = (PeerMessage)_wire.FromBinary(bytes, "AE");

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(1_100_000);
        ((AppendEntries)read.Message).Entries[0].ShouldBeOfType<CommandEntry>()
            .Command.Bytes.Length.ShouldBe(1_000_000);
    }

    /// <summary>A copy of a row takes a megabyte.</summary>
    [Fact]
    public void Snapshot_bytes_are_copied_neither_on_the_way_in_nor_to_and_from_the_store()
    {
        const int length = 1_000_000;
        var snapshot = new StoredSnapshot(
            new SnapshotMeta(Messages.Id(5, 2), new Configuration([new Member(NodeId.Parse("1"), "h:1")])), length, 1);
        var piece = _wire.ToBinary(Messages.Peer(new InstallSnapshot(Messages.Header.From, new Term(7),
            new TransferId(new Term(7), 1), snapshot, 0, new byte[length])));
        var row = new SnapshotRow(1, length).Finish(length);
        var stored = _journal.ToBinary(row);

        AllocatedBy(() => _wire.FromBinary(piece, "IS")).ShouldBeLessThan(length / 10);
        AllocatedBy(() => _journal.ToBinary(row)).ShouldBeLessThan(length / 10);
        AllocatedBy(() => _journal.FromBinary(stored, "SC")).ShouldBeLessThan(length / 10);
    }

    // The second call, without one-time allocations.
    static long AllocatedBy(Func<object> action)
    {
        action();
        var before = GC.GetAllocatedBytesForCurrentThread();
        action().ShouldNotBeOfType<UnreadableMessage>();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    /// <summary>All limits in bytes use LogEntry.Size.</summary>
    [Fact]
    public void Entry_is_never_larger_than_its_size_says()
    {
        var id = Messages.Id((1L << 56) - 1, (1L << 56) - 1);
        var previous = Messages.Id((1L << 56) - 2, 1);
        var long64 = new string('x', 64);
        LogEntry[] entries =
        [
            new NoOpEntry(id, DateTimeOffset.MaxValue),
            new CommandEntry(id, DateTimeOffset.MinValue, new Payload(int.MinValue, "", ReadOnlyMemory<byte>.Empty)),
            new CommandEntry(id, DateTimeOffset.MaxValue,
                new Payload(int.MinValue, new string('é', 2000), new byte[3_000_000])),
            new CommandEntry(id, DateTimeOffset.MinValue,
                new Payload(int.MinValue, new string('é', 2000), new byte[3_000_000]))
            {
                Stamp = new SessionStamp(id.Index, (1L << 56) - 1, (1L << 56) - 1),
            },
            new OpenSessionEntry(id, DateTimeOffset.MaxValue,
                new SessionLimits(TimeSpan.FromDays(365), int.MaxValue, int.MaxValue, int.MaxValue)),
            new KeepSessionEntry(id, DateTimeOffset.MaxValue, id.Index, (1L << 56) - 1, Closes: true),
            new ConfigurationEntry(id, DateTimeOffset.MaxValue, new Configuration([
                new Member(NodeId.Parse(long64), new string('h', 256) + ":65535"),
                new Member(NodeId.Parse("b"), "h:1")])),
            new ConfigurationEntry(id, DateTimeOffset.MaxValue, new Configuration(
                [Largest("1")], [Largest("2") with { PromoteWhenCaughtUp = true }], [Largest("3")],
                [Largest("1").Id, Largest("3").Id]) { StaysJoint = true }),
        ];

        foreach (var entry in entries)
        {
            var with = new Proto.EntriesAppended { Entries = { Made(entry) } };
            with.CalculateSize().ShouldBeLessThanOrEqualTo(entry.Size);
        }
    }

    /// <summary>Commands are written by hand-written code, which must match the generated code.</summary>
    [Fact]
    public void Entries_are_written_byte_for_byte_as_the_generated_code_writes_them() =>
        MessageGen.Journal.Sample(stored =>
    {
        if (stored is not EntriesAppended appended) return;
        var generated = new Proto.EntriesAppended
        {
            Version = EntryFormat.VersionOf(appended.Entries), Previous = EntryFormat.Write(appended.Previous),
            Entries = { appended.Entries.Select(Made) },
        };

        _journal.ToBinary(appended).ShouldBe(generated.ToByteArray());
    });

    [Fact]
    public void An_ordered_batch_has_a_version_that_the_last_release_rejects()
    {
        var batch = (ProposeBatch)Messages.Wire["propose-batch-in-session"];

        Proto.ClientRequestBatch.Parser.ParseFrom(_wire.ToBinary(batch)).Version.ShouldBe(2u);
        Proto.ClientRequestBatch.Parser.ParseFrom(_wire.ToBinary(batch with { IsOrdered = true })).Version.ShouldBe(3u);
    }

    [Fact]
    public void Requests_and_replies_are_written_byte_for_byte_as_the_generated_code_writes_them() =>
        MessageGen.Wire.Sample(sent =>
    {
        var written = _wire.ToBinary(sent);
        IMessage? generated = sent switch
        {
            ProposeBatch or QueryBatch => Proto.ClientRequestBatch.Parser.ParseFrom(written),
            ClientReplyBatch => Proto.ClientReplyBatch.Parser.ParseFrom(written),
            _ => null,
        };

        if (generated is not null) written.ShouldBe(generated.ToByteArray());
    });

    static Proto.Entry Made(LogEntry entry)
    {
        if (entry is not CommandEntry command) return EntryFormat.Write(entry);
        var made = new Proto.Entry { Index = entry.Index.Value, Term = entry.Term.Value,
            TimeMs = entry.Time.ToUnixTimeMilliseconds() };
        var payload = EntryFormat.Write(command.Command);
        if (command.Stamp is { } stamp)
            made.SessionCommand = new Proto.SessionCommand { Session = stamp.Session.Value, Sequence = stamp.Sequence,
                LowestUnanswered = stamp.LowestUnanswered, Command = payload };
        else made.Command = payload;
        if (entry.Moment.Format > 1) (made.Format, made.Clock) = ((uint)entry.Moment.Format, entry.Moment.Clock.Ticks);
        return made;
    }

    /// <summary>The number and the length take one to five bytes each.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(127, 127)]
    [InlineData(128, 128)]
    [InlineData(300, 20_000)]
    [InlineData(int.MaxValue, 1024 * 1024)]
    public void Snapshots_rows_are_written_byte_for_byte_as_the_generated_code_writes_them(int number, int length)
    {
        var content = new byte[length];
        new Random(number).NextBytes(content);
        foreach (var filled in new[] { length, length / 2 })
        {
            var row = new SnapshotRow(number, length);
            content.AsMemory(0, filled).CopyTo(row.Bytes);

            var stored = row.Finish(filled);

            stored.ShouldBeTheSameAs(StoredRow.Of(number, content.AsMemory(0, filled)) with
                { Written = stored.Written });
            _journal.ToBinary(stored).ShouldBe(_journal.ToBinary(StoredRow.Of(number, content.AsMemory(0, filled))));
        }
    }

    static Member Largest(string name) =>
        new(NodeId.Parse(name + new string('x', 63)), new string('h', 256) + ":65535") { Storage = Messages.Storage };

    [Fact]
    public void Values_that_could_not_be_read_back_are_not_written()
    {
        Should.Throw<SerializationException>(() => _journal.ToBinary(new TermChanged(new Term(-1), null)));
        Should.Throw<SerializationException>(() => _journal.ToBinary(new LogStarted(new StorageId("x"))));
        Should.Throw<SerializationException>(() =>
            _journal.ToBinary(new EntriesAppended(Messages.Id(4, 2), Messages.Entries)));
        Should.Throw<SerializationException>(() => _wire.ToBinary(new PeerMessage(
            Messages.Header with { From = NodeId.Parse("9") },
            new VoteReply(NodeId.Parse("1"), new Term(1), ElectionKind.Vote, 1, VoteRefusal.None))));
    }

    [Fact]
    public void Journal_event_of_a_newer_version_fails_the_recovery_with_its_manifest()
    {
        var newer = new Proto.TermChanged { Version = Formats.Newest + 1, Term = 7 }.ToByteArray();

        var error = Should.Throw<SerializationException>(() => _journal.FromBinary(newer, "TC"));

        error.Message.ShouldContain("\"TC\"");
        error.Message.ShouldContain($"format version is {Formats.Newest + 1}");
    }

    [Fact]
    public void Truncated_or_unknown_journal_event_fails_the_recovery_with_its_manifest()
    {
        var bytes = _journal.ToBinary(Messages.Journal["entries-appended"]);

        Should.Throw<SerializationException>(() => _journal.FromBinary(bytes[..^1], "EA"))
            .Message.ShouldContain("\"EA\"");
        Should.Throw<SerializationException>(() => _journal.FromBinary([], "TC"))
            .Message.ShouldContain("no format version");
        Should.Throw<SerializationException>(() => _journal.FromBinary(bytes, "ZZ"))
            .Message.ShouldContain("no such kind");
        Should.Throw<SerializationException>(() => _journal.FromBinary(null!, "EA")).Message.ShouldContain("\"EA\"");
    }

    [Fact]
    public void Field_that_a_later_version_added_is_skipped()
    {
        var bytes = _wire.ToBinary(Messages.Wire["vote-request"]);

        var read = _wire.FromBinary([.. bytes, 0xa2, 0x06, 0x03, 1, 2, 3], "VQ");

        read.ShouldBe(Messages.Wire["vote-request"]);
    }

    public static TheoryData<string, string, string> Broken => new()
    {
        { "no version", "VQ", "no format version" },
        { "newer version", "VQ", $"format version is {Formats.Newest + 1}" },
        { "no header", "VQ", "no header" },
        { "empty cluster", "VQ", "cluster id is empty" },
        { "bad node id", "VQ", "not a node id" },
        { "endless node id", "VQ", "longer than 64" },
        { "bad storage id", "VQ", "storage id" },
        { "address that leaves the path", "VQ", "host:port" },
        { "negative term", "VQ", "term -1" },
        { "absurd term", "VQ", "not between" },
        { "negative index", "VQ", "last entry -5" },
        { "unknown election", "VQ", "no election kind 9" },
        { "no election", "VQ", "no election kind 0" },
        { "no last entry", "VQ", "no last entry" },
        { "gap", "AE", "not consecutive" },
        { "falling term", "AE", "too low" },
        { "entry after its leader's term", "AE", "later term" },
        { "entry of no kind", "AE", "no kind" },
        { "payload of another length", "AE", "where 6 were written" },
        { "payload of another checksum", "AE", "checksum" },
        { "time beyond time", "AE", "not a date" },
        { "member twice", "AE", "twice" },
        { "member with a bad storage", "AE", "storage id" },
        { "voter that is a learner too", "AE", "twice" },
        { "outgoing voter that is not a member", "AE", "still a member" },
        { "request without body", "PB", "no command" },
        { "unknown outcome", "CR", "no client outcome 99" },
        { "session in a batch of version 1", "PB", "format version is 1" },
        { "batch of version 4", "PB", "reads up to 3" },
        { "sequence without session", "PB", "no session" },
        { "sequence 0 in a session", "PB", "sequence 0" },
        { "lowest above sequence", "PB", "above its sequence" },
        { "open with a session", "PB", "opens a session while in one" },
        { "unknown session act", "PB", "no session act 9" },
        { "entry of session 0", "AE", "session is 0" },
        { "entry's lowest above its sequence", "AE", "above its sequence" },
        { "session without limits", "AE", "max results 0" },
        { "session that never ends", "AE", "timeout" },
        { "unknown kind", "??", "no message of that manifest" },
    };

    [Theory, MemberData(nameof(Broken))]
    public void Message_that_breaks_a_rule_of_the_format_is_unreadable(string what, string manifest, string reason)
    {
        var read = _wire.FromBinary(Break(what).ToByteArray(), manifest).ShouldBeOfType<UnreadableMessage>();

        read.Manifest.ShouldBe(manifest);
        read.Reason.ShouldContain(reason, Case.Sensitive);
    }

    IMessage Break(string what)
    {
        var vote = Proto.VoteRequest.Parser.ParseFrom(_wire.ToBinary(Messages.Wire["vote-request"]));
        var append = Proto.AppendEntries.Parser.ParseFrom(_wire.ToBinary(Messages.Wire["append-entries"]));
        var inSession = Proto.ClientRequestBatch.Parser.ParseFrom(
            _wire.ToBinary(Messages.Wire["propose-batch-in-session"]));
        var sessions = Proto.AppendEntries.Parser.ParseFrom(_wire.ToBinary(Messages.Wire["append-entries-session"]));
        switch (what)
        {
            case "no version": vote.Version = 0; return vote;
            case "newer version": vote.Version = Formats.Newest + 1; return vote;
            case "no header": vote.Header = null; return vote;
            case "empty cluster": vote.Header.Cluster = ""; return vote;
            case "bad node id": vote.Header.To = "a/b"; return vote;
            case "endless node id": vote.Header.To = new string('a', 100_000); return vote;
            case "bad storage id": vote.Header.FromStorage = "0011"; return vote;
            case "address that leaves the path": vote.Header.FromAddress = "127.0.0.1:4051/../user:1"; return vote;
            case "negative term": vote.Term = -1; return vote;
            case "absurd term": vote.Term = long.MaxValue; return vote;
            case "negative index": vote.LastEntry.Index = -5; return vote;
            case "unknown election": vote.Kind = (Proto.ElectionKind)9; return vote;
            case "no election": vote.Kind = Proto.ElectionKind.Unspecified; return vote;
            case "no last entry": vote.LastEntry = null; return vote;
            case "gap": append.Entries.RemoveAt(1); return append;
            case "falling term": append.Entries[1].Term = 2; return append;
            case "entry after its leader's term": append.Entries[2].Term = 8; return append;
            case "entry of no kind": append.Entries[0].ClearKind(); return append;
            case "payload of another length": append.Entries[1].Command.Length++; return append;
            case "payload of another checksum": append.Entries[1].Command.Crc32 ^= 1; return append;
            case "time beyond time": append.Entries[0].TimeMs = long.MaxValue; return append;
            case "member twice": append.Entries[2].Configuration.Voters[1].Id = "1"; return append;
            case "member with a bad storage": append.Entries[2].Configuration.Voters[1].Storage = "00"; return append;
            case "voter that is a learner too":
                append.Entries[2].Configuration.Learners.Add(append.Entries[2].Configuration.Voters[1]);
                return append;
            case "outgoing voter that is not a member": append.Entries[2].Configuration.Outgoing.Add("9"); return append;
            case "request without body":
                var batch = Proto.ClientRequestBatch.Parser.ParseFrom(_wire.ToBinary(Messages.Wire["propose-batch"]));
                batch.Requests[0].Body = null;
                return batch;
            case "unknown outcome":
                var replies = Proto.ClientReplyBatch.Parser.ParseFrom(
                    _wire.ToBinary(Messages.Wire["client-reply-batch"]));
                replies.Replies[0].Outcome = (Proto.ClientOutcome)99;
                return replies;
            case "session in a batch of version 1": inSession.Version = 1; return inSession;
            case "batch of version 4": inSession.Version = 4; return inSession;
            case "sequence without session": inSession.Session = 0; inSession.SessionCall = null; return inSession;
            case "sequence 0 in a session": inSession.Requests[0].Sequence = 0; return inSession;
            case "lowest above sequence": inSession.LowestUnanswered = 301; return inSession;
            case "open with a session": inSession.SessionCall.Act = Proto.SessionAct.Open; return inSession;
            case "unknown session act": inSession.SessionCall.Act = (Proto.SessionAct)9; return inSession;
            case "entry of session 0": sessions.Entries[1].SessionCommand.Session = 0; return sessions;
            case "entry's lowest above its sequence":
                sessions.Entries[1].SessionCommand.LowestUnanswered = 301;
                return sessions;
            case "session without limits": sessions.Entries[0].OpenSession.MaxResults = 0; return sessions;
            case "session that never ends": sessions.Entries[0].OpenSession.TimeoutMs = long.MaxValue; return sessions;
            case "unknown kind": return vote;
            default: throw new ArgumentOutOfRangeException(nameof(what), what, null);
        }
    }

    sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
