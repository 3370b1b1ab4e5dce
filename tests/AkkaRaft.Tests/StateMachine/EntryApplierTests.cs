using Google.Protobuf.WellKnownTypes;
using static AkkaRaft.Tests.Journals.JournalTestKit;

namespace AkkaRaft.Tests.StateMachine;

/// <summary>The apply pipeline without an ActorSystem.</summary>
public sealed class EntryApplierTests
{
    static readonly InMemoryCodec Codec = new();

    [Fact]
    public void A_retry_in_a_session_gets_the_first_result_and_runs_no_handler()
    {
        var sum = new Sum();
        var stamp = new SessionStamp(new LogIndex(1), 1, 1);
        var limits = new SessionLimits(TimeSpan.FromHours(1), 1, 1, 1000);

        var output = sum.Apply(new OpenSessionEntry(Id(1, 1), DateTimeOffset.UnixEpoch, limits),
            Add(2, 5) with { Stamp = stamp }, Add(3, 5) with { Stamp = stamp });

        output.Results.Skip(1).Select(result => (Codec.Decode(result.Value!), result.AppliedAt?.Value))
            .ShouldBe([(5, 2), (5, 2)]);
        sum.Value.ShouldBe(5);
    }

    [Fact]
    public void A_handler_that_throws_is_a_fault_and_nothing_after_it_is_applied()
    {
        var sum = new Sum();

        var output = sum.Apply(Add(1, 1), Add(2, int.MaxValue), Add(3, 1));

        output.Fault.ShouldBeOfType<StateMachineFailedException>().Entry.ShouldBe(Id(2, 1));
        (sum.Value, sum.State.Applied.Value).ShouldBe((1, 1));
    }

    [Fact]
    public async Task A_further_section_survives_snapshot_and_restore()
    {
        var (seen, restored) = (new SeenEntries(), new SeenEntries { Indexes = { 99 } });
        var (sum, other) = (new Sum(seen), new Sum(restored));
        sum.Apply(Add(1, 1), Add(2, 2));
        var snapshot = sum.Replica.Capture();
        sum.Apply(Add(3, 4));
        byte[] bytes = [.. (await snapshot.ToListAsync()).SelectMany(piece => piece.ToArray())];

        await other.Replica.Restore(ReplicatedStates.ReaderOf(bytes), Id(2, 1));

        restored.Indexes.ShouldBe([1, 2]);
        other.Value.ShouldBe(3);
        var refused = await Should.ThrowAsync<Exception>(
            () => new Sum().Replica.Restore(ReplicatedStates.ReaderOf(bytes), Id(2, 1)));
        refused.Message.ShouldContain("section \"seen\"");
    }

    static CommandEntry Add(long index, int amount) =>
        new(Id(index, 1), DateTimeOffset.UnixEpoch, Codec.Encode(amount));

    sealed class Sum
    {
        public Sum(params IStateSection[] sections)
        {
            var machine = new MachineDefinition(typeof(Sum));
            Func<object, object?> add = amount => Value = checked(Value + (int)amount);
            machine.Commands.Add(typeof(int), typeof(int), add, add);
            machine.Add(new ValueState<int>(() => Value, value => Value = value));
            State = new ReplicatedState(sections);
            var scope = new ApplyScope();
            Replica = new Replica(machine, scope, State, new StartMachine(Codec), new(machine, scope, State));
        }

        public int Value { get; private set; }

        public ReplicatedState State { get; }

        public Replica Replica { get; }

        public ApplyOutput Apply(params LogEntry[] entries) =>
            Replica.Entries.Apply([.. entries.Select(entry => new CommittedEntry(entry, WantsResult: true))]);
    }

    sealed class SeenEntries : IStateSection
    {
        public List<long> Indexes { get; } = [];

        public string Name => "seen";

        public void Advance(LogEntry entry, ReplicatedState state) => Indexes.Add(entry.Index.Value);

        public SectionImage Capture() =>
            new(Indexes.Count, [.. Indexes.Select(index => new Int64Value { Value = index })]);

        public void Reset(ReplicatedState state) => Indexes.Clear();

        public void Restore(ReadOnlySpan<byte> message) => Indexes.Add(Int64Value.Parser.ParseFrom(message).Value);
    }
}
