using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Persistence.Client;
using AkkaRaft.Persistence.Commands;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Setup;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tool;

/// <summary><c>journal</c>: lists the ids, events and snapshots of a group of AkkaRaft.Persistence.</summary>
internal static class JournalCommands
{
    /// <summary>The id of Akka's Newtonsoft serializer, whose bytes are JSON.</summary>
    const int AkkaJson = 1;

    public static Command Create(OperatorProgram app)
    {
        var journal = new Command("journal", "Lists what persistent actors have stored in a running group. Read-only; "
            + "does not need the application's types. Exit code 1 if there is nothing. To import, to export, or to "
            + "read events with the service's serializers, run: dotnet SERVICE.dll akkaraft journal");
        foreach (var listing in JournalListing.CreateAll()) journal.Add(WithAction(app, listing));
        return journal;
    }

    static Command WithAction(OperatorProgram app, JournalListing listing)
    {
        var options = new ClientOptionSet(app, TimeSpan.FromSeconds(10))
            { UsualGroup = new GroupId(GroupDefaults.Group) };
        options.AddTo(listing.Command);
        listing.Command.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), (client, timeout) =>
        {
            var group = new GroupLink((_, _) => Task.FromResult(client), new Timeouts(timeout, timeout));
            var lines = group.Stored(listing.QueryOf(result), CancellationToken.None)
                .Select(entry => listing.LineOf(result, entry, Show));
            return DataSource.Print(lines, JournalListing.IfEmpty);
        }));
        return listing.Command;
    }

    static ShownEvent Show(Payload stored)
    {
        var payload = new Consensus.Payload(stored.Serializer, stored.Manifest, stored.Bytes);
        return new ShownEvent(PayloadText.TypeOf(payload), ValueOf(payload));
    }

    static JsonNode? ValueOf(Consensus.Payload payload)
    {
        var shallow = new JsonDocumentOptions { MaxDepth = ShownEvent.MaxDepth };
        try
        {
            return payload.SerializerId == AkkaJson ? JsonNode.Parse(payload.Bytes.Span, documentOptions: shallow)
                : JsonNode.Parse(PayloadText.Of(payload, raw: false), documentOptions: shallow);
        }
        catch (JsonException)
        {
            // It is still worth showing, as text.
            return PayloadText.Of(payload, raw: false);
        }
    }
}
