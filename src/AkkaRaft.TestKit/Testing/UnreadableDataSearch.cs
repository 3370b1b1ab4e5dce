using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.TestKit.Testing;

/// <summary>Decodes everything that a state machine stores, and lists what its build cannot use.</summary>
internal sealed class UnreadableDataSearch(MachineDefinition machine, ReplicatedState state, IPayloadCodec codec)
{
    public IEnumerable<UnreadableData> Run() =>
        (machine.Tables?.All ?? []).SelectMany(InTable).Concat(InTimers()).Concat(InOutbox())
            .Concat(state.View.Feeds.SelectMany(feed => InFeed(feed.Key, feed.Value)));

    IEnumerable<UnreadableData> InTable(StoredTable table)
    {
        if (WhyUnusable(table) is { } whole) return [new(StoredDataKind.Table, table.Name, null, whole)];
        if (table.ValueType is null) return [];
        return from row in table.Rows.Scan(KeyRange.All)
            let trial = RowTrial.Of(table, row.Key, table.ValueOf(row), codec)
            let why = trial.Error ?? WhyIncomplete(trial.Unknown) ?? WhyMisplaced(table, row, trial.Value)
            where why is not null
            select new UnreadableData(
                StoredDataKind.Row, table.Name, table.KeyType is null ? null : KeyText.Of(row.Key), why);
    }

    // Typically, the member that a tracked table takes its keys from is newer than the row.
    [System.Diagnostics.CodeAnalysis.SuppressMessage("Design", "CA1031", Justification = "It is a finding.")]
    static string? WhyMisplaced(StoredTable table, Row row, object? value)
    {
        const string Effect = "so no change to this row could be stored. Correct the row in a Migration.";
        if (table.KeyOf is not { } selector || value is null) return null;
        try
        {
            if (selector(value) is not { } own) return $"The table's key selector gives null, {Effect}";
            var key = table.KeyType!.Encode(own);
            return key.SequenceEqual(row.Key) ? null : $"The table's key selector gives {KeyText.Of(key)}, {Effect}";
        }
        catch (Exception cause)
        {
            return $"The table's key selector fails ({UserErrors.MessageOf(cause)}), {Effect}";
        }
    }

    // The names of the library's own tables begin with a tilde.
    string? WhyUnusable(StoredTable table) =>
        table is { ValueType: null, Rows.Count: > 0 } && !StoredTable.IsHidden(table.Name)
        ? "It has rows, but this build does not declare it. Declare it, or call RenameTable or DropTable in a Version "
            + "step."
        : machine.Tables!.Keys.ConflictOf(table);

    IEnumerable<UnreadableData> InTimers() =>
        from row in state.View.Timers.All.Scan()
        let why = WhyUnusable(ActionRows.TimerIn(row).Command, "command handler",
            command => machine.Commands.Find(command, state.Version) is not null)
        where why is not null
        select new UnreadableData(StoredDataKind.Timer, Encoding.UTF8.GetString(row.Key), null, why);

    IEnumerable<UnreadableData> InOutbox() =>
        from row in state.View.Outbox.Rows.Scan()
        let stored = ActionRows.MessageIn(row)
        let why = WhyUnusable(stored.Message, "outbox", message => machine.Actions.OutboxOf(message) is not null)
        where why is not null
        select new UnreadableData(StoredDataKind.OutboxMessage, TypeNames.CurrentIn(stored.Message.Manifest),
            OutboxSection.IdOf(ActionOrdinal.Of(row.Key), stored), why);

    IEnumerable<UnreadableData> InFeed(string name, FeedView feed)
    {
        if (feed.Rows.Count == 0) return [];
        if (!machine.Actions.Feeds.TryGetValue(name, out var type))
            return [new(StoredDataKind.Feed, name, null, "It has changes, but this build does not declare it.")];
        return from row in feed.Rows.Scan()
            let why = WhyUnusable(ActionRows.ChangeIn(row).Change_, "feed of this name", type.IsInstanceOfType)
            where why is not null
            select new UnreadableData(StoredDataKind.Change, name, $"{ActionOrdinal.Of(row.Key).Index}", why);
    }

    string? WhyUnusable(Proto.Payload stored, string needed, Predicate<object> isHandled)
    {
        try
        {
            var read = codec.InspectStored(ActionRows.PayloadOf(stored));
            return isHandled(read.Value)
                ? WhyIncomplete(read.Unknown)
                : $"This build has no {needed} for {read.Value.GetType()}.";
        }
        catch (PayloadUnreadableException cause)
        {
            return QuotedError.WithoutOutcome(cause.Message);
        }
    }

    // A member that was renamed by mistake causes no error: it just seems to have its default value.
    static string? WhyIncomplete(IReadOnlyList<UnknownMember>? unknown) => unknown is [var (type, name), ..]
        ? $"The stored {type} has the member \"{name}\", which this build lacks. If it was renamed, mark the new "
            + $"member with [Formerly(\"{name}\")]. If it was removed, mark the type with [Removed(\"{name}\")]. If "
            + "a newer build has written it, ignore this item: commands keep such members of rows."
        : null;
}
