using System.Buffers;
using System.Runtime.Serialization;
using System.Text.Json;
using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Client;

/// <summary>
/// Renders a stored transaction as JSON (docs/internals/formats.md). It needs none of the application's types.
/// </summary>
internal sealed class TransactionText(Utf8JsonWriter json, TimeSpan clock, bool raw)
{
    /// <param name="entry">What the log says about the entry without its payload.</param>
    /// <param name="payload">The whole transaction.</param>
    /// <param name="clock">The entry's group clock, from which its timers count.</param>
    /// <param name="raw">Whether values keep their stored form.</param>
    public static RaftStoredEntry Describe(RaftStoredEntry entry, Payload payload, TimeSpan clock, bool raw)
    {
        try
        {
            var transaction = Parser<Proto.Transaction>.Read(CompressedTransaction.Expand(payload.Bytes).Span);
            var text = new ArrayBufferWriter<byte>();
            using (var json = new Utf8JsonWriter(text, new() { Encoder = PayloadText.Options.Encoder }))
                new TransactionText(json, clock, raw).Write(transaction);
            return entry with
            {
                Kind = transaction.Cause switch
                {
                    { TimerFired: not null } => "timer",
                    { DeliveryEnded: not null } => "outbox",
                    // A firing that could not run has no cause. Its one write holds the timer.
                    null when transaction is { Failure: not null, Writes: [{ Kind: Proto.WriteKind.SetTimer }] } =>
                        "timer",
                    _ => KindOfOwnWork(payload.Manifest) ?? entry.Kind,
                },
                Json = Encoding.UTF8.GetString(text.WrittenSpan),
                Failure = transaction.Failure is { } failure ? $"{failure.Type}: {failure.Message}" : null,
            };
        }
        catch (Exception invalid) when (invalid is InvalidProtocolBufferException or SerializationException
            or InvalidDataException or ArgumentException)
        {
            // The bytes are still worth showing, and so are the later entries.
            return entry with { Json = PayloadText.Of(payload, raw) };
        }
    }

    static string? KindOfOwnWork(string manifest) => manifest switch
    {
        MigrationPieces.Name => "migration",
        SchemaRecord.Name => "schema",
        IndexCatalog.Name => "index",
        IndexSlice.ExpiryName => "expiry",
        RowEditFormat.Name => "edit",
        _ => null,
    };

    void Write(Proto.Transaction transaction)
    {
        json.WriteStartObject();
        if (transaction.IsSkipped) json.WriteBoolean("skipped", true);
        if (transaction.Repeats > 0) json.WriteNumber("repeats", transaction.Repeats);
        if (transaction.IsResultDropped) json.WriteBoolean("result_dropped", true);
        switch (transaction.Cause is { } cause ? NoteFormat.Read(cause) : null)
        {
            case TimerFired fired:
                json.WriteString("fires", fired.Name);
                json.WriteNumber("set_at", fired.SetAt.Value);
                break;
            case DeliveryEnded ended:
                json.WriteNumber("sent_at", ended.Message.Index);
                json.WriteString("error", ended.Error);
                break;
        }

        json.WriteStartArray("writes");
        foreach (var write in transaction.Writes)
        {
            json.WriteStartObject();
            Write(write, write.Target == 0 ? new() : transaction.Targets[(int)write.Target - 1]);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (transaction.Result is { } result) WriteJson("result", PayloadText.Of(ActionRows.PayloadOf(result), raw));
        json.WriteEndObject();
    }

    void Write(Proto.Write write, Proto.WriteTarget target)
    {
        json.WriteString("op", JsonNamingPolicy.KebabCaseLower.ConvertName($"{write.Kind}"));
        switch (write.Kind)
        {
            case Proto.WriteKind.Put when target.Name == MigrationPieces.Name && !raw:
                json.WriteString("table", target.Name);
                WriteJson("key", KeyText.Of(write.Key.Span));
                json.WriteNumber("bytes", write.Value.Length);
                break;
            case Proto.WriteKind.Put or Proto.WriteKind.Remove or Proto.WriteKind.Clear:
                json.WriteString("table", target.Name);
                if (write.Kind != Proto.WriteKind.Clear) WriteJson("key", KeyText.Of(write.Key.Span));
                if (write.Kind != Proto.WriteKind.Put) break;
                WriteValue(target.Form is { } form
                    ? new Payload(form.Serializer, form.Manifest, write.Value.Memory)
                    : null);
                break;
            case Proto.WriteKind.SetTimer or Proto.WriteKind.CancelTimer:
                json.WriteString("name", write.Key.ToStringUtf8());
                if (write.Kind == Proto.WriteKind.SetTimer) Write(Parser<Proto.Timer>.Read(write.Value.Span));
                break;
            case Proto.WriteKind.Send:
                var message = Parser<Proto.OutboxMessage>.Read(write.Value.Span);
                json.WriteString("id", OutboxSection.IdOf(ActionOrdinal.Of(write.Key.Span), message));
                if (message.HasKey) json.WriteString("key", message.Key);
                WriteValue(ActionRows.PayloadOf(message.Message));
                break;
            case Proto.WriteKind.Publish:
                json.WriteString("feed", target.Name);
                WriteValue(ActionRows.PayloadOf(Parser<Proto.Change>.Read(write.Value.Span).Change_));
                break;
        }
    }

    void Write(Proto.Timer timer)
    {
        WriteValue(ActionRows.PayloadOf(timer.Command));
        if (timer.IsWall) json.WriteString("at", new DateTime(timer.Due, DateTimeKind.Utc));
        else json.WriteString("after", $"{TimeSpan.FromTicks(timer.Due) - clock}");
        if (timer.Period > 0) json.WriteString("every", $"{TimeSpan.FromTicks(timer.Period)}");
        if (timer.State == Proto.ActionState.Held) json.WriteBoolean("held", true);
    }

    void WriteValue(Payload? value)
    {
        json.WriteString("type", value is null ? null : PayloadText.TypeOf(value));
        WriteJson("value", PayloadText.Of(value, raw));
    }

    // Without validation, which would refuse a value that is nested more than 64 levels deep.
    void WriteJson(string name, string value)
    {
        json.WritePropertyName(name);
        json.WriteRawValue(value, skipInputValidation: true);
    }
}
