extern alias store;

using System.Collections.Immutable;
using System.Text.Json;
using AkkaRaft.Backups;
using AkkaRaft.Tests.ReleasedData;
using Shop = store::Store;

namespace AkkaRaft.Simulation.Tests.Machines;

/// <summary>The tester tries a build on the backup file of an earlier one.</summary>
public sealed class BackupFileTests : IDisposable
{
    readonly string _file = Path.GetTempFileName();

    public static TheoryData<string> ReleasedFormats =>
        new(Directory.GetDirectories(Released(""), "format-*").Select(folder => Path.GetFileName(folder)));

    public void Dispose() => File.Delete(_file);

    [Theory, MemberData(nameof(ReleasedFormats))]
    public void A_backup_of_each_released_format_is_restored(string folder)
    {
        using var map = new MachineTester<Lines>();
        using var expected = JsonDocument.Parse(File.ReadAllText(Released($"{folder}/expected.json")));

        map.RestoreBackupFile(Released($"{folder}/released.backup"));

        map.Machine.CountAtUpgrade.ShouldBe(2 * expected.RootElement.GetPropertyCount());
    }

    [Fact]
    public void A_state_that_the_first_release_serialized_is_read_by_name()
    {
        using var till = new MachineTester<Till>();

        till.RestoreBackupFile(Released("store/store.backup"));

        till.Machine.State.Amounts.ShouldBe(2500);
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public void The_machine_continues_with_the_rows_timers_and_messages_of_the_backup(string store)
    {
        var path = Released($"cinema/{store}.backup");
        using var cinema = new MachineTester<Cinema>();
        cinema.RestoreBackupFile(path);   // throws if a migration fails, or if anything is unreadable
        cinema.Query(new ListSeats()).ShouldBe("A1=1.5 A2=2.5");

        cinema.Time.ShouldBe(RaftBackup.Verify(path).MadeAt, TimeSpan.FromMinutes(1));
        cinema.Deliver<SendTicket>(_ => null).ShouldBe(2);
        cinema.Changes<BookSeat>("bookings").Count.ShouldBe(2);
        cinema.AdvanceTime(TimeSpan.FromDays(364));
        cinema.Timers().Count.ShouldBe(2);
        cinema.AdvanceTime(TimeSpan.FromDays(2));
        cinema.Query(new ListSeats()).ShouldBe("");
    }

    [Theory, InlineData("memory"), InlineData("disk")]
    public void The_backup_of_a_deterministic_machine_switches_to_transactions(string store)
    {
        using var theatre = new MachineTester<TransactionalTheatre>(() => new TransactionalTheatre(since: 2));

        theatre.RestoreBackupFile(Released($"theatre/{store}.backup"));

        theatre.Apply(new BookSeat("A", 3, 3.5m).WithIdempotencyKey("needs transactions"));
        theatre.Query(new ListSeats()).ShouldBe("A1=1.5 A2=2.5 A3=3.5");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Every_unusable_row_timer_message_and_change_is_listed(bool knowsTypes)
    {
        using var other = new MachineTester<OtherCinema>(types: types =>
            types.Register(knowsTypes ? [typeof(ReleaseSeat), typeof(SendTicket), typeof(BookSeat)] : []));

        var items = Should.Throw<UnreadableDataException>(
            () => other.RestoreBackupFile(Released("cinema/disk.backup"))).Items;

        string.Join(' ', items.Select(item => item.Kind))
            .ShouldBe("Table Row Row Timer Timer OutboxMessage OutboxMessage Change Change");
        items[0].ToString().ShouldStartWith("Table \"poster\": It has rows, but this build does not declare it.");
        items[2].ToString().ShouldBe("""Row ["A",2] of "seats": it is System.Decimal, not System.Guid.""");
        items[3].Name.ShouldBe("release 1");
        items.Skip(3).ShouldAllBe(item => item.Reason.Contains(knowsTypes ? "This build has no" : "not registered"));
    }

    [Fact]
    public void A_deterministic_build_that_would_not_start_gets_the_whole_list_although_a_step_drops_the_rows()
    {
        using var other = new MachineTester<OtherTheatre>();

        var error = Should.Throw<UnreadableDataException>(
            () => other.RestoreBackupFile(Released("theatre/memory.backup")));

        error.Message.ShouldContain("would refuse to start");
        string.Join(' ', error.Items.Select(item => item.Kind))
            .ShouldBe("Row Row Timer Timer OutboxMessage OutboxMessage Feed");
    }

    [Fact]
    public async Task A_row_whose_key_differs_from_that_of_its_tracked_value_is_listed()
    {
        await Save([new Guest("ann", 0), new Guest("bob", 7)]);
        using var next = new MachineTester<TrackedGuests>();

        Should.Throw<UnreadableDataException>(() => next.RestoreBackupFile(_file)).Items.ShouldHaveSingleItem()
            .ToString().ShouldStartWith("Row 1 of \"guests\": The table's key selector gives 7");
    }

    [Fact]
    public async Task Rows_in_the_middle_of_a_table_are_found_and_can_be_ignored()
    {
        await Save(Enumerable.Range(0, 1000).Select(n => new Guest("ann", n is >= 500 and < 508 ? long.MaxValue : n)));
        using var next = new MachineTester<Guests<NarrowGuest>>(() => new([]));

        var error = Should.Throw<UnreadableDataException>(() => next.RestoreBackupFile(_file));

        error.Items.Select(item => item.Key).ShouldBe(Enumerable.Range(500, 8).Select(key => $"{key}"));
        error.Message.ShouldContain("- Row 504 of \"guests\"");
        error.Message.ShouldEndWith("and 3 more");
        next.RestoreBackupFile(_file, ignore: item => item.Name == "guests");
    }

    [Fact]
    public async Task A_member_that_was_renamed_without_its_former_name_is_listed()
    {
        await Save([new Guest("ann", 1)]);
        using var next = new MachineTester<Guests<RenamedGuest>>(() => new([]), types: types => types.Changed(
            typeof(RenamedGuest), null, new FormerlyAttribute(AkkaRaft.Serialization.TypeNames.Of(typeof(Guest)))));

        Should.Throw<UnreadableDataException>(() => next.RestoreBackupFile(_file))
            .Message.ShouldContain("[Formerly(\"Name\")]");
    }

    [Fact]
    public async Task Pending_steps_run_before_the_check_and_one_that_throws_fails_the_test()
    {
        await Save([new Guest("ann", 1), new Guest("ann", 2), new Guest("bob", long.MaxValue)]);
        using var good = new MachineTester<Guests<NarrowGuest>>(() => new([], rows => rows.Remove(2)));
        using var bad = new MachineTester<Guests<Guest>>(
            () => new([], rows => _ = rows.Values.ToDictionary(guest => guest.Name)));

        good.RestoreBackupFile(_file);

        good.Query(new CountGuests()).ShouldBe(2);
        Should.Throw<StateMachineFailedException>(() => bad.RestoreBackupFile(_file)).Message.ShouldContain("Key: ann");
    }

    [Fact]
    public async Task Rows_of_a_custom_serializer_need_the_settings_of_the_application()
    {
        var hocon = $$"""
            akka.actor.serializers.guest = "{{typeof(GuestSerializer).AssemblyQualifiedName}}"
            akka.actor.serialization-bindings { "{{typeof(Guest).AssemblyQualifiedName}}" = guest }
            """;
        await Save([new Guest("ann", 1)], hocon);
        using var configured = new MachineTester<Guests<Guest>>(() => new([]), null, null, hocon);
        using var plain = new MachineTester<Guests<Guest>>(() => new([]));

        configured.RestoreBackupFile(_file);

        Should.Throw<UnreadableDataException>(() => plain.RestoreBackupFile(_file)).Message.ShouldContain("id 7001");
    }

    [Theory]
    [InlineData(RaftBackupFailure.Unreadable), InlineData(RaftBackupFailure.NotABackup)]
    [InlineData(RaftBackupFailure.Truncated), InlineData(RaftBackupFailure.Damaged)]
    [InlineData(RaftBackupFailure.NotReplayable)]
    public void A_bad_file_is_named_and_leaves_the_state_alone(RaftBackupFailure failure)
    {
        var good = File.ReadAllBytes(Released("cinema/memory.backup"));
        byte[] bad = failure switch
        {
            RaftBackupFailure.Truncated => good[..^100],
            RaftBackupFailure.Damaged => [.. good[..5000], (byte)~good[5000], .. good[5001..]],
            RaftBackupFailure.NotReplayable => File.ReadAllBytes(Released("format-6/released.backup")),
            _ => File.ReadAllBytes(Released("cinema/memory.tar.gz")),
        };
        if (failure == RaftBackupFailure.Unreadable) File.Delete(_file);
        else File.WriteAllBytes(_file, bad);
        using var cinema = new MachineTester<Cinema>();
        cinema.Apply(new HangPoster("kept"));

        var error = Should.Throw<RaftBackupException>(() => cinema.RestoreBackupFile(_file));

        error.Failure.ShouldBe(failure);
        error.Message.ShouldContain(_file);
        cinema.Query(new ReadPoster()).ShouldBe("kept");
    }

    static string Released(string file) => RepositoryRoot.PathOf("tests", "released", file);

    async Task Save(IEnumerable<Guest> guests, string hocon = "")
    {
        using var earlier = new MachineTester<Guests<Guest>>(() => new(guests), null, null, hocon);
        var snapshot = earlier.Snapshot();
        using var model = BackupFile.Open(Released("cinema/memory.backup"));
        var meta = new SnapshotMeta(snapshot.Last, model.Header.Snapshot.Meta.Configuration)
            { Moment = new LogMoment(Formats.Newest, snapshot.GroupClock) };
        var stored = new StoredSnapshot(meta, snapshot.Length, SnapshotChecksum.Of(snapshot.Bytes));
        await using var file = File.Create(_file);
        using var writer = new BackupWriter(file, model.Header with { Snapshot = stored });
        await writer.Begin(default);
        await writer.Add(snapshot.Bytes, default);
        await writer.End(default);
    }

    sealed record Guest(string Name, long Visits);

    sealed record NarrowGuest(string Name, int Visits);

    sealed record RenamedGuest(string? FullName, long Visits);

    sealed record CountGuests : IRaftQuery<int>;

    sealed class Guests<TGuest> : TransactionalStateMachine
    {
        public Guests(IEnumerable<TGuest> initial, Action<Table<int, TGuest>>? step = null)
        {
            var guests = Table<int, TGuest>("guests");
            Migration(2, () =>
            {
                foreach (var (key, guest) in initial.Index()) guests[key] = guest;
            });
            if (step is not null) Migration(3, () => step(guests));
            Query((CountGuests _) => guests.Count);
        }
    }

    sealed class GuestSerializer(ExtendedActorSystem system) : Akka.Serialization.Serializer(system)
    {
        public override int Identifier => 7001;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => JsonSerializer.SerializeToUtf8Bytes((Guest)obj);

        public override object FromBinary(byte[] bytes, Type type) => JsonSerializer.Deserialize<Guest>(bytes)!;
    }

    sealed class TrackedGuests : TransactionalStateMachine
    {
        public TrackedGuests()
        {
            Table("guests", (Guest guest) => (int)guest.Visits);
            Version(2);
        }
    }

    sealed class OtherTheatre : TableStateMachine
    {
        public OtherTheatre() => Version(2, Table<(string, int), Guid>("seats").Clear);
    }

    sealed class OtherCinema : TransactionalStateMachine
    {
        public OtherCinema()
        {
            Table<(string, int), Guid>("seats");
            ChangeFeed<HangPoster>("bookings");
        }
    }

    /// <summary>Counts the lines in a snapshot of the Hashmap sample, which has two for each key.</summary>
    sealed class Lines : RaftStateMachine
    {
        int _count;

        public Lines()
        {
            Snapshot(AsyncEnumerable.Empty<ReadOnlyMemory<byte>>, async pieces =>
            {
                await foreach (var piece in pieces) _count += piece.Span.Count((byte)'\n');
            });
            Version(2, () => CountAtUpgrade = _count);
        }

        public int CountAtUpgrade { get; private set; }
    }

    sealed class Till : RaftStateMachine
    {
        public Till() => Snapshot(() => State, state => State = state);

        public Shop.State State { get; private set; } = new(0, 0, ImmutableDictionary<string, Shop.Product>.Empty);
    }
}
