using System.Net;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.StateMachine.Transactions;

/// <summary>What a leader makes of an operator's JSON, and which edits it refuses.</summary>
public sealed class RowEditorTests : CodecTest
{
    const string Ann = """{"Id":1,"Name":"ann","Home":{"City":"Oslo"}}""";

    readonly BareBuild<Person> _people;

    public RowEditorTests()
    {
        _people = new(ActorSystem, person => person.Id, typeof(Agent));
        _people.Run(() => _people.Tracked.Add(new Person(1, "ann", new Place("Oslo"))));
    }

    public enum Mood
    {
        Calm,
        Cross,
    }

    [Flags]
    public enum Extras
    {
        None = 0,
        Gift = 1,
        [Formerly("Fast")]
        Express = 2,
    }

    BareLeader Leader => _people.Leader;

    [Fact]
    public void A_value_of_any_shape_is_read_back_from_the_form_in_which_it_is_shown()
    {
        var build = new BareBuild<Mixed>(ActorSystem, mixed => mixed.Id, typeof(Flat));
        Place[] array = [new("c")];
        build.Run(() => build.Tracked.Add(new Mixed(1, [new Place("a"), new Flat("b", 2), null], array,
            new(StringComparer.OrdinalIgnoreCase) { ["k"] = new Place("d") }, (2, new Place("\"é\"\n")), Mood.Cross,
            new Uri("urn:a"), 12345678901234567890.12345678m, [1, 2], new Spot(3), 7L, new Nothing())));
        var stored = StoredIn(build);
        var shown = PayloadText.Of(stored, raw: false);

        Apply(build.Leader, Edit("tracked", "1", null)).ShouldBeNull();
        Apply(build.Leader, Edit("tracked", "1", $" {shown}\n")).ShouldBeNull();

        StoredIn(build).ShouldBe(stored);
    }

    [Theory]
    [InlineData("tracked", "1", """{"Id":1,"Nmae":"x","Home":null}""", "no member \"Nmae\". Its members are Id, Name")]
    [InlineData("tracked", "1", """{"Id":1,"Name":"x","Home":{"Town":"y"}}""", "no member \"Town\"")]
    [InlineData("tracked", "1", """{"Id":1,"Name":"x"}""", "Person: Home. Give all members")]
    [InlineData("tracked", "1", """{"Id":1,"Name":"x","Name":"y","Home":null}""", "\"Name\" is there twice")]
    [InlineData("tracked", "1", """{"Id":1.5,"Name":"x","Home":null}""", "in the member \"Id\"")]
    [InlineData("tracked", "1", """{"Id":1,"Name":"x","Home":{"City":null}}""", "is not nullable")]
    [InlineData("tracked", "1", """{"Id":2,"Name":"x","Home":null}""", "has the key 2, and the row has 1")]
    [InlineData("tracked", "1", """{"Id":1,"Name":"x",""", "do not make a row")]
    [InlineData("tracked", "1", Ann + Ann, "do not make a row")]
    [InlineData("tracked", "1", "", "do not make a row")]
    [InlineData("tracked", "1", "null", "cannot store null")]
    [InlineData("tracked", "one", Ann, "is not a key of this table")]
    [InlineData("untracked", "5000000000", Ann, "key")]
    [InlineData("tracked", null, Ann, "Give the key of one row")]
    [InlineData("cell", "1", Ann, "is a cell")]
    [InlineData("traked", "1", Ann, "The tables are [cell, purses, texts, till, tracked, untracked]")]
    [InlineData("~idempotency-keys", "1", null, "own tables")]
    public void A_wrong_edit_is_refused_by_the_preview_and_by_the_evaluation(string table, string? key, string? json,
        string reason)
    {
        var (edit, before) = (Edit(table, key, json), Leader.Hashes());

        Should.Throw<RequestRefusedException>(() => Preview(Leader, edit)).Message.ShouldContain(reason);
        if (table == "tracked") edit.Fingerprint = Preview(Leader, Edit(table, "1", null)).Fingerprint;
        Commit(Leader, edit).ShouldNotBeNull().Message.ShouldContain(reason);

        Leader.Hashes().ShouldBe(before);
    }

    [Theory]
    [InlineData("""{"Id":1,"Extras":"Gift, Express"}""", null)]
    [InlineData("""{"Id":1,"Options":"Express|Fast,Gift"}""", null)]
    [InlineData("""{"Id":1,"Extras":"Gift|Express"}""", "Separate flags with commas")]
    public void Flags_and_former_names_are_read_as_they_are_meant_or_refused(string json, string? reason)
    {
        var build = new BareBuild<Parcel>(ActorSystem, parcel => parcel.Id);

        var failure = Commit(build.Leader, Edit("tracked", "1", json));

        if (reason is null) build.Tracked[1].Extras.ShouldBe(Extras.Gift | Extras.Express, failure?.Message);
        else failure.ShouldNotBeNull().Message.ShouldContain(reason);
    }

    [Fact]
    public void An_edit_is_refused_if_its_row_was_changed_added_or_removed_even_by_an_uncommitted_command()
    {
        (Proto.RowEdit Edit, Action Meanwhile)[] races =
        [
            (Edit("tracked", "1", null), () => _people.Tracked[1] = new Person(1, "bea", null)),
            (Edit("untracked", "1", Ann), () => _people.Untracked[1] = new Person(1, "cy", null)),
            (Edit("tracked", "1", Ann), () => _people.Tracked.Remove(1)),
        ];

        foreach (var (edit, meanwhile) in races)
        {
            Leader.Evaluate(Leader.Command(() =>
            {
                meanwhile();
                return null;
            }));

            Apply(Leader, edit).ShouldNotBeNull().Refusal!.Status.ShouldBe(RowEditFormat.RowHasChanged);
        }

        (_people.Tracked.Count, _people.Untracked[1].Name).ShouldBe((0, "cy"));
    }

    [Fact]
    public void Texts_nulls_and_cells_can_be_edited_and_a_row_keeps_its_subclass()
    {
        _people.Run(() => _people.Tracked.Add(new Agent(7, "jo", null, "007")));

        Apply(Leader, Edit("texts", "-3", "\"text\"")).ShouldBeNull();
        Apply(Leader, Edit("untracked", "1", "null")).ShouldBeNull();
        Apply(Leader, Edit("cell", null, Ann)).ShouldBeNull();
        Apply(Leader, Edit("tracked", "7", """{"Code":"008","Id":7,"Name":"jo","Home":null}""")).ShouldBeNull();

        (Leader.Texts[-3], _people.Untracked[1], _people.Cell.Value.Name).ShouldBe(("text", null!, "ann"));
        _people.Tracked[7].ShouldBe(new Agent(7, "jo", null, "008"));
        Apply(Leader, Edit("cell", null, null)).ShouldBeNull();
        _people.Cell.Value.ShouldBeNull();
    }

    [Fact]
    public void Raw_bytes_are_base64_and_a_key_needs_all_its_parts()
    {
        Table<(int, string), ReadOnlyMemory<byte>> blobs = null!;
        var keys = new KeyType(typeof((int, string)));
        var leader = new BareLeader(new PayloadTypes(ActorSystem), declare: store =>
            blobs = new(store, store.Declare("blobs", keys, typeof(ReadOnlyMemory<byte>), null), keys));

        Apply(leader, Edit("blobs", """[1,"a"]""", "\"AQI=\"")).ShouldBeNull();

        blobs[(1, "a")].ToArray().ShouldBe([1, 2]);
        Should.Throw<RequestRefusedException>(() => Preview(leader, Edit("blobs", "1", null)))
            .Message.ShouldContain("It has 1 part.");
    }

    [Theory]
    [InlineData("""{"Id":1,"Name":"bea","Home":{"City":"Rome","Zip":{"A":2}},"Nick":"annie"}""", "cannot change")]
    [InlineData("""{"Id":1,"Name":"bea","Home":{"City":"Rome"}}""", "would lose the member \"Zip\"")]
    [InlineData("""{"Id":1,"Name":"bea","Home":{"City":"Rome","Zip":{"A":1}},"Nik":"annie"}""", "no member \"Nik\"")]
    [InlineData("""{"Id":1,"Name":"bea","Home":{"City":"Rome","Zip":{"A":1}},"Nick":"annie"}""", null)]
    [InlineData("""{"Id":1,"Name":"bea","Home":{"Zip":{ "A": 1 },"City":"Rome"}}""", null)]
    public void An_edit_keeps_the_members_of_another_build(string json, string? reason)
    {
        const string Newer = """[["Id,Name,Home,Nick"],1,"ann",[["City,Zip"],"Oslo",[["A"],1]],"annie"]""";
        var stored = StoredIn(_people)!;
        Store(new Payload(stored.SerializerId, stored.Manifest, System.Text.Encoding.UTF8.GetBytes(Newer)));
        var edit = Edit("tracked", "1", json);
        if (reason is not null)
        {
            Should.Throw<RequestRefusedException>(() => Preview(Leader, edit)).Message.ShouldContain(reason);
            return;
        }

        var shown = Preview(Leader, edit).After.Json;
        Apply(Leader, edit).ShouldBeNull();

        shown.ShouldBe("""{"Id":1,"Name":"bea","Home":{"City":"Rome","Zip":{"A":1}},"Nick":"annie"}""");
        PayloadText.Of(StoredIn(_people), raw: false).ShouldBe(shown);
    }

    [Theory]
    [InlineData("\"2030-01-31T12:00:00Z\"", "\"2030-01-31 12:00:00+00:00\"", null)]
    [InlineData("\"2030-02-01T09:30:00.5Z\"", "\"2030-02-01 09:30:00.5+00:00\"", null)]
    [InlineData("\"2030-02-01T09:30:00.5Z\"", "\"2030-02-01T10:30:00.5+01:00\"", null)]
    [InlineData("\"2030-03-01T08:00:00\"", "\"2030-03-01 08:00:00\"", null)]
    [InlineData("\"00:01:30\"", "90.0", null)]
    [InlineData("\"Cross\"", "\"cross\"", null)]
    [InlineData("\"Cross\"", "1", null)]
    [InlineData("\"Mood\"", "\"mood\"", null)]
    [InlineData("\"Gift\"", "\"GIFT\"", null)]
    [InlineData("}", ", /* checked */ } // by Ann", null)]
    [InlineData("\"Cross\"", "7", "has no member with the number 7")]
    [InlineData("\"Gift\"", "5", "has no member with the number 5")]
    [InlineData("\"Cross\"", "\"Angry\"", "Its members are Calm, Cross")]
    [InlineData("\"2030-01-31T12:00:00Z\"", "\"2030-01-31 12:00:00\"", "in the member \"At\"")]
    [InlineData("\"2030-01-31T12:00:00Z\"", "\"01/02/2030 12:00:00+00:00\"", "in the member \"At\"")]
    public void An_unambiguous_spelling_gives_the_row_of_the_clean_one(string clean, string typed, string? reason)
    {
        var json = """
            {"Id":1,"At":"2030-01-31T12:00:00Z","Paid":"2030-02-01T09:30:00.5Z","Planned":"2030-03-01T08:00:00",
            "Took":"00:01:30","Mood":"Cross","Extras":"Gift"}
            """.ReplaceLineEndings("");
        var build = new BareBuild<Visit>(ActorSystem, visit => visit.Id);

        var failure = Commit(build.Leader, Edit("tracked", "1", json.Replace(clean, typed)));

        if (reason is null) PayloadText.Of(StoredIn(build), raw: false).ShouldBe(json, failure?.Message);
        else failure.ShouldNotBeNull().Message.ShouldContain(reason);
    }

    [Theory]
    [InlineData("ann", "bea", null)]
    [InlineData("[499]", "[499,499]", null)]
    [InlineData("\"Mood\":7", "\"Mood\":8", "has no member with the number 8")]
    [InlineData("\"Calm\"", "7", "has no member with the number 7")]
    public void A_number_without_a_name_is_accepted_where_the_row_has_it(string shown, string typed, string? reason)
    {
        var build = new BareBuild<Call>(ActorSystem, call => call.Id);
        build.Run(() => build.Tracked.Add(
            new Call(1, "ann", (Mood)7, Mood.Calm, (new Place("Oslo"), (Extras)5), [(HttpStatusCode)499])));
        var json = PayloadText.Of(StoredIn(build), raw: false).Replace(shown, typed);
        var edit = Edit("tracked", "1", json);
        edit.Fingerprint = Preview(build.Leader, Edit("tracked", "1", null)).Fingerprint;

        var failure = Commit(build.Leader, edit);

        if (reason is null) PayloadText.Of(StoredIn(build), raw: false).ShouldBe(json, failure?.Message);
        else failure.ShouldNotBeNull().Message.ShouldContain(reason);
    }

    [Fact]
    public void So_is_the_default_of_an_enum_that_an_old_row_lacks()
    {
        var build = new BareBuild<Probe>(ActorSystem, probe => probe.Id);
        build.Run(() => build.Tracked.Add(new Probe(1, "ann")));
        var (stored, table) = (StoredIn(build)!, build.Store.Schema.Find("tracked")!);
        table.Rows.Put(table.RowOf(table.KeyType!.Encode(1),
            new Payload(stored.SerializerId, stored.Manifest, """[["Id,Name"],1,"ann"]"""u8.ToArray())));

        Preview(build.Leader, Edit("tracked", "1", """{"Id":1,"Name":"bea","Code":0}""")).After.Json
            .ShouldContain("bea");
    }

    [Theory, InlineData(null), InlineData(Ann)]
    public void A_row_that_is_not_even_JSON_can_be_removed_or_replaced(string? json)
    {
        Store(new Payload(999, "Gone", new byte[] { 1, 2, 3 }));

        Preview(Leader, Edit("tracked", "1", json)).Before.Json.ShouldContain("AQID");
        Apply(Leader, Edit("tracked", "1", json)).ShouldBeNull();

        (_people.Tracked.Find(1)?.Name).ShouldBe(json is null ? null : "ann");
    }

    [Fact]
    public void A_build_without_the_table_can_remove_a_row_but_not_put_one()
    {
        var other = new BareLeader(new PayloadTypes(ActorSystem), declares: false);
        other.Apply(Leader.Log[1..]);

        Should.Throw<RequestRefusedException>(() => Preview(other, Edit("tracked", "1", Ann)))
            .Message.ShouldContain("does not declare");
        Apply(other, Edit("tracked", "1", null)).ShouldBeNull();

        Leader.Apply(other.Log[^1..]);
        _people.Tracked.Count.ShouldBe(0);
    }

    [Fact]
    public void A_build_in_standby_edits_nothing()
    {
        var edit = Edit("tracked", "1", null);
        edit.Fingerprint = Preview(Leader, edit).Fingerprint;
        Leader.Tables.WhyInStandby = "its trial is running";

        Should.Throw<RequestRefusedException>(() => Preview(Leader, edit)).Message.ShouldContain("its trial");
        Commit(Leader, edit).ShouldNotBeNull().Message.ShouldContain("its trial");
        StoredIn(_people).ShouldNotBeNull();
    }

    static Proto.RowEdit Edit(string table, string? key, string? json)
    {
        var edit = new Proto.RowEdit { Table = table };
        if (key is not null) edit.Key = key;
        if (json is not null) edit.Json = json;
        return edit;
    }

    static Proto.EditPreview Preview(BareLeader leader, Proto.RowEdit edit) =>
        new RowEditor(leader.Tables, leader.Codec, leader.State).Preview(edit);

    static CommandFailure? Apply(BareLeader leader, Proto.RowEdit edit) =>
        Commit(leader, new(edit) { Fingerprint = Preview(leader, edit).Fingerprint });

    static CommandFailure? Commit(BareLeader leader, Proto.RowEdit edit)
    {
        leader.Evaluate(new Proposal(1, RowEditFormat.Write(edit)));
        return leader.Commit()[^1].Failure;
    }

    static Payload? StoredIn<T>(BareBuild<T> build) where T : class
    {
        var table = build.Store.Schema.Find("tracked")!;
        return table.ValueOf(table.Rows.Find(table.KeyType!.Encode(1)));
    }

    void Store(Payload value)
    {
        var table = _people.Store.Schema.Find("tracked")!;
        table.Rows.Put(table.RowOf(table.KeyType!.Encode(1), value));
    }

    public record Place(string City);

    public sealed record Flat(string City, int Floor) : Place(City);

    public record Person(int Id, string Name, Place? Home);

    public sealed record Agent(int Id, string Name, Place? Home, string Code) : Person(Id, Name, Home);

    public readonly record struct Spot(int X);

    public sealed record Parcel(int Id, [Formerly("Options")] Extras Extras);

    public sealed record Visit(int Id, DateTimeOffset At, DateTime Paid, DateTime Planned, TimeSpan Took, Mood Mood,
        Extras Extras);

    public sealed record Call(int Id, string Name, Mood Mood, Mood Later, (Place, Extras) Sent,
        List<HttpStatusCode> Codes);

    public sealed record Probe(int Id, string Name, HttpStatusCode Code = default);

    public sealed record Nothing;

    public sealed record Mixed(int Id, List<Place?> Places, IReadOnlyList<Place> Fixed, Dictionary<string, Place> Named,
        (int, Place) Pair, Mood Mood, Uri Site, decimal Total, byte[] Bytes, Spot? Spot, long Count, Nothing None);
}
