using System.Text.Json;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Client;

/// <summary>Converts log entries and rows to their human-readable form.</summary>
internal static class StoredEntries
{
    public static IEnumerable<RaftStoredEntry> Of(IReadOnlyList<LogEntry> log, bool raw) =>
        Of(log, [], new FragmentSection(), raw);

    /// <summary>Converts one page of a longer log.</summary>
    /// <param name="log">The page.</param>
    /// <param name="next">Entries that follow it, which may record that a command of the page has failed.</param>
    /// <param name="fragments">What earlier pages had of a large command.</param>
    /// <param name="raw">Whether payloads keep their stored form.</param>
    public static IEnumerable<RaftStoredEntry> Of(IReadOnlyList<LogEntry> log, IEnumerable<LogEntry> next,
        FragmentSection fragments, bool raw)
    {
        var failures = log.Concat(next).OfType<NoteEntry>().Select(entry => entry.Note).OfType<FailureRecord>()
            .SelectMany(record => record.Commands).ToLookup(failed => failed.Index, failed => failed.Failure);
        foreach (var entry in log)
        {
            if (entry is NoteEntry { Note: Fragment part }) fragments.Add(part);
            if (entry is not CommandEntry { Command: var command, Stamp: var stamp })
            {
                var (kind, content) = Describe(entry);
                yield return new RaftStoredEntry(entry.Id, entry.Time, kind, null,
                    JsonSerializer.Serialize(content, PayloadText.Options));
                continue;
            }

            var large = PayloadReference.In(command);
            var whole = large is null ? command : fragments.Take(large.Value);
            var isTransaction = whole.SerializerId == Payload.TransactionId;
            // No handler has run for an obsolete firing, or for a delivery without a result.
            var type = isTransaction && command.Manifest.Length == 0 ? null : PayloadText.TypeOf(command);
            var stored = new RaftStoredEntry(entry.Id, entry.Time, "command", type, "null")
            {
                IsTransaction = isTransaction,
                Failure = failures[entry.Index].Select(failure =>
                    $"{failure.Type}: {failure.Message}").FirstOrDefault(),
                Session = stamp is { } known ? $"{known.Session}/{known.Sequence}" : null,
            };
            yield return !whole.IsIntact ? stored with { Json = $$"""{"bytes":{{large?.Length}},"compacted":true}""" }
                : isTransaction ? TransactionText.Describe(stored, whole, entry.Moment.Clock, raw)
                : stored with { Json = PayloadText.Of(whole, raw) };
        }
    }

    public static RaftStoredRow RowOf(string? table, string key, Payload? value, bool raw) =>
        new(table, key, value is null ? null : PayloadText.TypeOf(value), PayloadText.Of(value, raw));

    static (string Kind, object Content) Describe(LogEntry entry) => entry switch
    {
        ConfigurationEntry change => ("configuration", new { members = $"{change.Configuration}" }),
        OpenSessionEntry open => ("session", new { opens = $"{open.Session}" }),
        KeepSessionEntry { Closes: true } close => ("session", new { closes = $"{close.Session}" }),
        KeepSessionEntry keep => ("session", new { keeps = $"{keep.Session}" }),
        AgreementEntry { Gained: { Commands.IsEmpty: true, TableKeys: { IsEmpty: false } keys } } =>
            ("agreement", new { keys }),
        AgreementEntry { Gained: { IsTransactional: true } gained } =>
            ("agreement", new { version = gained.Version, commands = gained.Commands, transactional = true }),
        AgreementEntry { Gained: var gained } =>
            ("agreement", new { version = gained.Version, commands = gained.Commands }),
        NoteEntry { Note: FailureRecord record } =>
            ("failures", new { indexes = record.Commands.Select(failed => failed.Index.Value) }),
        NoteEntry { Note: CheckEnded { Status: var status } } =>
            ("check", new { ends = status.CheckedAt.Value, divergence = status.Divergence?.ToString() }),
        NoteEntry { Note: Fragment part } =>
            ("fragment", new { offset = part.Offset, bytes = part.Bytes.Bytes.Length }),
        NoteEntry { Note: TimerFired fired } => ("timer", new { fires = fired.Name, set_at = fired.SetAt.Value }),
        NoteEntry { Note: DeliveryEnded ended } => ("outbox", new
        {
            sent_at = ended.Message.Index,
            result = ended.Result is { } result ? TypeNames.CurrentIn(result.Manifest) : null,
            error = ended.Error,
        }),
        NoteEntry { Note: AttemptMarked marked } =>
            ("outbox", new { sent_at = marked.Message.Index, attempt = marked.Begins ? "begins" : "survived" }),
        NoteEntry { Note: FeedTrimmed trimmed } =>
            ("feed", new { trims = trimmed.Feed, through = trimmed.Through.Index }),
        NoteEntry { Note: Purged purged } => ("purge", new { through = purged.Through.Value }),
        NoteEntry { Note: var note } when note == ActionOrder.RetryMigration => ("migration", new { order = "retry" }),
        NoteEntry { Note: ActionOrder { ReleasedKind: { } kind } } =>
            ("holds", new { releases = RaftHold.NameOf(kind) }),
        NoteEntry { Note: ActionOrder order } => (order.OfOutbox ? "outbox" : "timer",
            new { order = order.Drops ? "drop" : "resume", selection = $"{order.Selection}" }),
        NoteEntry => ("check", new { begins = entry.Index.Value }),
        NoOpEntry { IsTransactional: true } => ("no-op", new { format = entry.Moment.Format, transactional = true }),
        _ => ("no-op", new { format = entry.Moment.Format }),
    };
}
