using AkkaRaft.Serialization;

namespace AkkaRaft.Authorization;

/// <summary>Describes an operator's request for the log.</summary>
internal static class OperatorActions
{
    const int MaxLength = 2000;

    /// <returns>Null if the node will not act on the message.</returns>
    public static string? Describe(object message) =>
        message is IGroupRequest request && What(request) is var (what, id)
            ? UnreadableFormat.Printable(
                $"{what} in group \"{request.Group}\"{(id is null ? "" : $" (request {id})")}",
                MaxLength)
            : null;

    /// <summary>Whether one action consists of many such requests, all with the same description.</summary>
    public static bool IsPolled(object message) =>
        message is BackupRequest or BackupChunkRequest or ResyncRequest or VerifyRequest or InspectionBatch
            or PurgeRequest;

    static (string What, long? Id)? What(IGroupRequest request) => request switch
    {
        TransferRequest m => ($"a leadership transfer to {(m.To is { } to ? $"node {to}" : "any voter")}", m.RequestId),
        MembershipRequest m => ($"a {(m.Force ? "forced " : "")}membership change to voters [{List(m.Voters)}] and "
            + $"learners [{List(m.Learners)}]", m.RequestId),
        BackupRequest m => ("a backup", m.RequestId),
        BackupChunkRequest m => ($"the download of the snapshot at {m.Snapshot.Last}", m.RequestId),
        VerifyRequest m => ("a comparison of the replicas", m.RequestId),
        ResyncRequest m => ($"a resync from node {m.Source}", m.RequestId),
        PurgeRequest m => ($"a purge of the node's files at index {m.Index}", null),
        ActionsRequest m when m.PurgeThrough > LogIndex.Zero => ("a purge of feeds and results", m.RequestId),
        ActionsRequest m when m.Order == ActionOrder.RetryMigration => ("to retry the migration", m.RequestId),
        ActionsRequest { Order.ReleasedKind: { } kind } m =>
            ($"to release the holds of {RaftHold.NameOf(kind)}", m.RequestId),
        ActionsRequest { Order: { } order } m =>
            ($"to {(order.Drops ? "drop" : "resume")} {Kind(order.OfOutbox)}: {order.Selection}", m.RequestId),
        ActionsRequest m => ($"a list of {Kind(m.OfOutbox)}", m.RequestId),
        InspectionBatch m => ($"to read {string.Join(" and ", m.Requests.Select(Subject).Distinct())}", null),
        EditBatch m => ($"to {string.Join(" and ", m.Requests.Select(Edit))}", null),
        _ => null,
    };

    // The value stays out of the log. A large edit comes later, in pieces, so only the Raft log names its row.
    static string Edit(ClientRequest request) => RowEditFormat.TryRead(request.Body) switch
    {
        Serialization.Proto.RowEdit edit => $"{(edit.HasJson ? "put" : "remove")} {Row(edit)}",
        Serialization.Proto.OperatorCommand { Lines: { } lines } =>
            $"{(lines.Use == Serialization.Proto.LinesUse.Patch ? "patch" : "import")} rows of the table "
            + $"\"{lines.Table}\"",
        Serialization.Proto.OperatorCommand { Command: { } command } => $"propose a \"{command.Type}\"",
        Serialization.Proto.OperatorCommand => "purge the results of idempotency keys",
        _ => "put a large row, or many rows",
    };

    static string Row(Serialization.Proto.RowEdit edit) =>
        edit.HasKey ? $"the row {edit.Key} of the table \"{edit.Table}\"" : $"the cell \"{edit.Table}\"";

    static string Subject(ClientRequest request) => InspectionFormat.TryRead(request.Body) switch
    {
        { Rows.Table: var table } => $"rows of the table \"{table}\"",
        { Index: { } index } => $"rows of the table \"{index.Table}\" by the index \"{index.Name}\"",
        { Preview: { } edit } => $"{Row(edit)} before an edit",
        { Lines.Table: var table } => $"rows of the table \"{table}\" before an import or a patch",
        { Query.Type: var type } => $"the answer to a \"{type}\"",
        { KindCase: Serialization.Proto.Inspection.KindOneofCase.LogFrom } => "the log",
        _ => "the list of tables",
    };

    static string Kind(bool ofOutbox) => ofOutbox ? "outbox messages" : "timers";

    static string List(IEnumerable<Member> members) =>
        string.Join(", ", members.Select(member => $"{member.Id}={member.Address}"));
}
