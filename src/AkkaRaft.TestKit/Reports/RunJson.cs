using System.Text.Json;
using AkkaRaft.TestKit.Network;

namespace AkkaRaft.TestKit.Reports;

/// <summary>
/// Writes a <see cref="RunRecord"/> as compact JSON for Page/record.js: one array per column, time differences in
/// microseconds, indexes for names and texts. Escapes all that a script element cannot hold.
/// </summary>
internal sealed class RunJson(RunRecord record, Utf8JsonWriter json)
{
    /// <summary>How many of the newest rows of each kind are kept: a browser must hold the page.</summary>
    public const int MaxRows = 400_000;

    /// <summary>Longer texts end with an ellipsis.</summary>
    public const int MaxText = 300;

    const int MaxFailure = 10_000;

    const long Never = -1;

    readonly OrderedDictionary<string, int> _texts = [];
    readonly OrderedDictionary<string, int> _kinds = [];
    long _omitted;

    public static void Write(RunRecord record, Stream stream)
    {
        using var json = new Utf8JsonWriter(stream);
        new RunJson(record, json).Write();
    }

    void Write()
    {
        json.WriteStartObject();
        WriteHead();
        WriteNames<NodeCondition>("conditions");
        WriteNames<MessageFate>("fates");
        WriteNames<FaultKind>("faultKinds");
        WriteNames<WriteOutcome>("writeOutcomes");
        WriteNames<OperationOutcome>("operationOutcomes");
        WriteSamples();
        WriteMessages();
        WriteFaults();
        WriteWrites();
        WriteOperations();
        WriteNotes();
        WriteStrings("kinds", _kinds.Keys);     // last: all others add to them
        WriteStrings("texts", _texts.Keys);
        json.WriteNumber("omitted", _omitted);
        json.WriteEndObject();
    }

    void WriteHead()
    {
        json.WriteString("seed", record.Seed.ToString(CultureInfo.InvariantCulture));   // too large for JavaScript
        json.WriteString("title", Clipped(record.Title, MaxText));
        json.WriteString("replay", Clipped(record.Replay, MaxFailure));
        json.WriteString("failure", Clipped(record.Failure, MaxFailure));
        json.WriteNumber("failedAt", Micros(record.FailedAt));
        json.WriteString("picture", record.Picture);
        json.WriteNumber("end", Micros(record.End));
        WriteStrings("nodes", record.Nodes.Select(node => node.Value));
        json.WriteNumber("clients", record.Clients);

        json.WriteStartArray("phases");
        foreach (var phase in record.Phases)
        {
            json.WriteStartArray();
            json.WriteNumberValue(Micros(phase.At));
            json.WriteStringValue(Clipped(phase.Name, MaxText));
            json.WriteEndArray();
        }

        json.WriteEndArray();
    }

    void WriteSamples()
    {
        var rows = Newest(record.Samples);
        json.WriteStartObject("samples");
        WriteTimes("at", rows, row => row.At);
        WriteColumn("node", rows, row => row.Node.Value);
        WriteColumn("condition", rows, row => (long)row.Sample.Condition);
        WriteColumn("term", rows, row => row.Sample.Term.Value);
        WriteColumn("leader", rows, row => row.Sample.Leader?.Value ?? Never);
        WriteColumn("last", rows, row => row.Sample.Last.Index.Value);
        WriteColumn("lastTerm", rows, row => row.Sample.Last.Term.Value);
        WriteColumn("durable", rows, row => row.Sample.Durable.Value);
        WriteColumn("commit", rows, row => row.Sample.Commit.Value);
        WriteColumn("applied", rows, row => row.Sample.Applied.Value);
        json.WriteEndObject();
    }

    void WriteMessages()
    {
        // Copies are recorded late; the page searches by sending time.
        MessageRow[] rows = [.. Newest(record.Messages).OrderBy(row => row.Sent)];
        json.WriteStartObject("messages");
        WriteTimes("sent", rows, row => row.Sent);
        WriteColumn("took", rows, row => Lasted(row.Sent, row.End));
        WriteColumn("from", rows, row => row.From.Value);
        WriteColumn("to", rows, row => row.To.Value);
        WriteColumn("fate", rows, row => (long)row.Fate);
        WriteColumn("copy", rows, row => row.IsCopy ? 1 : 0);
        WriteColumn("kind", rows, row => NumberOf(row.Kind, _kinds));
        WriteColumn("text", rows, row => Text(row.Text));
        json.WriteEndObject();
    }

    void WriteFaults()
    {
        var rows = Newest(record.Faults);
        json.WriteStartObject("faults");
        WriteTimes("at", rows, row => row.Begin);
        WriteColumn("took", rows, row => Lasted(row.Begin, row.End));
        WriteColumn("kind", rows, row => (long)row.Kind);
        WriteColumn("node", rows, row => row.Node?.Value ?? Never);
        WriteColumn("text", rows, row => Text(row.Text));
        json.WriteStartArray("cut");   // per fault: from, to, from, to ...
        foreach (var row in rows)
        {
            json.WriteStartArray();
            foreach (var link in row.Cut)
            {
                json.WriteNumberValue(link.From.Value);
                json.WriteNumberValue(link.To.Value);
            }

            json.WriteEndArray();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    void WriteWrites()
    {
        var rows = Newest(record.Writes);
        json.WriteStartObject("writes");
        WriteTimes("at", rows, row => row.Begin);
        WriteColumn("took", rows, row => Lasted(row.Begin, row.End));
        WriteColumn("node", rows, row => row.Node.Value);
        WriteColumn("outcome", rows, row => (long)row.Outcome);
        WriteColumn("text", rows, row => Text(row.Text));
        json.WriteEndObject();
    }

    void WriteOperations()
    {
        // Recorded at their end; the page searches by invocation.
        Operation[] rows = [.. Newest(record.Operations).OrderBy(row => row.Invoked)];
        json.WriteStartObject("operations");
        WriteTimes("at", rows, row => row.Invoked);
        WriteColumn("took", rows, row => Lasted(row.Invoked, row.Returned));
        WriteColumn("number", rows, row => row.Number);
        WriteColumn("lane", rows, row => record.ClientLane(row.Client).Value);
        WriteColumn("query", rows, row => row.IsQuery ? 1 : 0);
        WriteColumn("outcome", rows, row => (long)row.Outcome);
        WriteColumn("index", rows, row => row.Index.Value);
        WriteColumn("input", rows, row => Text(Shown(row.Input)));
        WriteColumn("output", rows,
            row => Text(row.Outcome == OperationOutcome.Done ? Shown(row.Output) : row.Error ?? ""));
        json.WriteEndObject();
    }

    void WriteNotes()
    {
        var rows = Newest(record.Notes);
        json.WriteStartObject("notes");
        WriteTimes("at", rows, row => row.At);
        WriteColumn("lane", rows, row => row.Lane?.Value ?? Never);
        WriteColumn("text", rows, row => Text(row.Text));
        json.WriteEndObject();
    }

    T[] Newest<T>(ReadOnlySpan<T> rows)
    {
        var omitted = Math.Max(0, rows.Length - MaxRows);
        _omitted += omitted;
        return rows[omitted..].ToArray();
    }

    void WriteTimes<T>(string name, T[] rows, Func<T, TimeSpan> time)
    {
        var before = 0L;
        WriteColumn(name, rows, row =>
        {
            var now = Micros(time(row));
            var step = now - before;
            before = now;
            return step;
        });
    }

    void WriteColumn<T>(string name, T[] rows, Func<T, long> value)
    {
        json.WriteStartArray(name);
        foreach (var row in rows) json.WriteNumberValue(value(row));
        json.WriteEndArray();
    }

    void WriteNames<T>(string name)
        where T : struct, Enum => WriteStrings(name, Enum.GetNames<T>());

    void WriteStrings(string name, IEnumerable<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values) json.WriteStringValue(value);
        json.WriteEndArray();
    }

    long Text(string text) => NumberOf(text, _texts);

    static long NumberOf(string text, OrderedDictionary<string, int> numbers)
    {
        var clipped = Clipped(text, MaxText)!;
        numbers.TryAdd(clipped, numbers.Count);
        return numbers[clipped];
    }

    static string? Clipped(string? text, int length) => text is null ? null : Checking.Plain.Shortened(text, length);

    /// <summary>A user's value as text. Its ToString may throw.</summary>
    static string Shown(object? value)
    {
        try
        {
            return value is IFormattable formattable
                ? formattable.ToString(null, CultureInfo.InvariantCulture)
                : value?.ToString() ?? "null";
        }
        catch (Exception problem)
        {
            return $"{value!.GetType().Name} (its ToString threw {problem.GetType().Name})";
        }
    }

    static long Lasted(TimeSpan begin, TimeSpan? end) => end is { } time ? Micros(time) - Micros(begin) : Never;

    static long Micros(TimeSpan? time) => time is { } known ? known.Ticks / TimeSpan.TicksPerMicrosecond : Never;
}
