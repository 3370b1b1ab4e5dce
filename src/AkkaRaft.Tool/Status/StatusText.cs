using AkkaRaft.Consensus;
using AkkaRaft.Model;
using Spectre.Console;

namespace AkkaRaft.Tool;

/// <summary>Nodes' status as plain text.</summary>
public static class StatusText
{
    // Wide enough never to wrap: a terminal wraps by itself, and a script needs unbroken lines.
    const int Width = 400;

    /// <summary>Tables of the nodes, the leader's peers, and the indexes.</summary>
    public static string Status(RaftDiagnosis told)
    {
        ArgumentNullException.ThrowIfNull(told);
        var rows = told.Explanations.Select(answer => (answer.Status.Node, Cells: Cells(answer)))
            .Concat(told.Silent.Select(silent => (silent.Node,
                Cells: (string[])[$"{silent.Node}", silent.Address, "no answer"])))
            .OrderBy(row => row.Node).Select(row => row.Cells);
        var text = Table(["node", "address", "role", "term", "leader", "base", "last", "durable", "commit", "applied",
            "snapshot", "disk mean/max", "up"], 3, rows);
        // The table stays at the top, where scripts expect it.
        if (told.Explanations.Select(answer => answer.Status.StateCheck).MaxBy(check => check.CheckedAt)
            is { Divergence: { } found }) text += $"\n{found}\n";

        foreach (var leader in told.Explanations.Where(answer => answer.Status.Role == RaftRole.Leader))
        {
            text += $"\nnode {leader.Status.Node} leads: {Pending(leader.Status.Pending)}\n";
            text += Table(["peer", "state", "match", "next", "lag", "heard", "in flight", "snapshot"], 2,
                leader.Status.Peers.Select(Cells));
        }

        foreach (var answer in told.Explanations)
        {
            if (answer.WhyStopped is { } why) text += $"\nnode {answer.Status.Node}: {why}\n";
            foreach (var troubled in NodeTroubles.Of(answer.Status).Where(one => one.Cause != RaftCause.NoLeader))
                text += $"\n{NodeTroubles.TextOf(troubled)}\n";
            if (answer.Status.Journal is { Trouble: { } trouble } journal)
                text += $"\nnode {answer.Status.Node} cannot use its storage{Since(journal)}: {trouble}\n";
            if (answer.Status.Snapshot.Trouble is { } failed)
                text += $"\nnode {answer.Status.Node} could not take its last snapshot, so that its log grows: "
                    + $"{failed}\n";
            if (answer.Status.Machine.Trouble is { } unhealthy) text += $"\nnode {answer.Status.Node}: {unhealthy}\n";
            if (answer.Status.Machine is { Standby: { } standby, HeldBuild: null })
                text += $"\nnode {answer.Status.Node} is in standby, because {standby}.\n";
            if (answer.Status.Repair != RaftRepairStatus.None)
                text += $"\nnode {answer.Status.Node} {answer.Status.Repair}\n";
            if (answer.Status.Bootstrap.PreventedBy is { } existing)
                text += $"\nnode {answer.Status.Node} does not bootstrap a cluster: {existing} already has data\n";
            if (answer.Status.Bootstrap.OtherCluster is { } other)
                text += $"\nnode {answer.Status.Node} has heard of another cluster of this name, from {other}\n";
            if (answer.Status.Snapshot.Receiving is { } coming)
                text += $"\nnode {answer.Status.Node} receives a snapshot from node {coming.Peer}: {Of(coming)}\n";
            if (answer.Status.PlainPeers is [_, ..] plain)
                text += $"\nnode {answer.Status.Node} is connected without TLS to {string.Join(", ", plain)}\n";
            foreach (var dropped in answer.Status.Dropped)
                text += $"\nnode {answer.Status.Node} has dropped {dropped.Count} messages: {dropped.Reason}\n";
        }

        if (told.Explanations.MaxBy(answer => answer.Status.AppliedIndex)?.Status.Actions is { } actions
            && actions != RaftActionStatus.None) text += $"\n{actions}\n";
        if (RaftProjectionStatus.Among([.. told.Explanations.Select(answer => answer.Status)]) is [_, ..] projections)
            text += $"\n{string.Join('\n', projections.Select(one => PrintedText.Line($"{one}")))}\n";
        if (GroupIndex.RowsOf(told) is [_, ..] indexes)
            text += "\n" + Table([.. GroupIndex.Columns.Select(head => head.ToLowerInvariant())], 4, indexes);
        return (text + Releases(told)).TrimEnd('\n');
    }

    /// <summary>The verdicts on a missing leader, a stuck commit and odd nodes, with causes and evidence.</summary>
    public static string Diagnosis(RaftDiagnosis told)
    {
        ArgumentNullException.ThrowIfNull(told);
        var text = new StringBuilder();
        RaftAnswer[] answers = told.OddNodes.Findings is [{ Cause: RaftCause.StateDiverged }, ..]
            ? [told.OddNodes, told.NoLeader, told.CommitStuck]
            : [told.NoLeader, told.CommitStuck, told.OddNodes];
        foreach (var answer in answers)
        {
            text.Append(answer.Verdict).Append('\n');
            foreach (var finding in answer.Findings)
            {
                text.Append("  * ").Append(finding.Verdict).Append('\n');
                foreach (var fact in finding.Evidence)
                    text.Append(CultureInfo.InvariantCulture, $"      node {fact.Node}: {fact.Fact}\n");
            }
        }

        foreach (var holds in told.Holds.GroupBy(hold => RaftHold.EndsByItself(hold.Kind)))
            text.Append(holds.Key ? "This ends by itself:\n" : "This waits for a person:\n")
                .AppendJoin("", holds.Select(hold => $"  * {hold}\n"));
        return text.Append(Releases(told)).ToString().TrimEnd('\n');
    }

    /// <summary>Each member's release and build, the group's format, and what delays an upgrade.</summary>
    static string Releases(RaftDiagnosis told)
    {
        var leader = told.Explanations.FirstOrDefault(answer => answer.Status is
            { Role: RaftRole.Leader, Upgrade: not null })?.Status;
        var known = told.Explanations.Select(answer => (answer.Status.Node, answer.Status.Release))
            .Concat(leader?.Peers.Select(peer => (peer.Node, peer.Release)) ?? [])
            .Where(node => node.Release is not null).DistinctBy(node => node.Node).OrderBy(node => node.Node).ToList();
        if (known.Count == 0) return "";
        var text = $"\nreleases: {string.Join("; ", known.Select(node => $"node {node.Node} {Of(node.Release!)}"))}\n";
        if (known.FindAll(node => node.Release!.Build is not null) is [_, ..] built)
            text += "builds: " + string.Join("; ", built.GroupBy(node => node.Release!.Build, node => node.Node)
                .Select(same => $"{same.Key} on {Phrase.Nodes(same)}")) + "\n";
        if (leader?.Upgrade is not { } upgrade) return text;
        text += $"the group runs format {upgrade.Format} and version {upgrade.MachineVersion} of its state machine"
            + (upgrade.IsTransactional ? ", which is transactional\n" : "\n");
        return text + string.Concat(upgrade.HeldUp.Select(waiting => $"upgrade: {waiting}\n"));
    }

    static string Of(RaftReleaseStatus release) =>
        $"{release.Number ?? "unknown"} (format {release.NewestFormat}"
        + (release.MachineVersion > 0 ? $", state machine version {release.MachineVersion})" : ")");

    static string Since(RaftJournalStatus journal) =>
        (journal.FailingFor is { } time ? $" for {Time(time)}" : "")
        + (journal.RetryIn is { } retry ? $", and retries in {Time(retry)}" : "");

    static string[] Cells(RaftExplanation answer)
    {
        var status = answer.Status;
        if (answer.WhyStopped is not null) return [$"{status.Node}", status.Address ?? "", "stopped"];
        return
        [
            $"{status.Node}", status.Address ?? "", $"{status.Role}", $"{status.Term}", $"{status.Leader}",
            $"{status.BaseIndex}", $"{status.LastEntry.Index}", $"{status.DurableIndex}",
            $"{status.CommitIndex}", $"{status.AppliedIndex}", Snapshot(status.Snapshot),
            status.Journal.Writes > 0 ? $"{Ms(status.Journal.Mean)}/{Ms(status.Journal.Max)}"
                : "", status.Uptime is { } up ? Time(up) : "",
        ];
    }

    static string[] Cells(RaftPeerStatus peer) =>
    [
        $"{peer.Node}", $"{peer.State}{(peer.IsRepairing ? ",repairing" : "")}", $"{peer.Match}", $"{peer.Next}",
        peer is { State: RaftPeerState.Probe, Match.Value: 0 } ? "unknown" : Number(peer.Lag),
        peer.HeardAgo is { } ago ? $"{Time(ago)} ago" : "never",
        peer.InflightAppends > 0 ? $"{peer.InflightAppends} ({Phrase.Bytes(peer.InflightBytes)})"
            : "", peer.Transfer is { } transfer ? Of(transfer) : "",
    ];

    static string Snapshot(RaftSnapshotStatus snapshot)
    {
        var newest = snapshot.Last is { } last ? $"{last.Index} ({Phrase.Bytes(snapshot.Bytes)})" : "";
        if (snapshot.Taking is { } taking) return $"{newest} taking {taking.Index}".TrimStart();
        return snapshot.IsRestoring ? $"{newest} restoring".TrimStart() : newest;
    }

    static string Of(RaftSnapshotTransfer transfer) =>
        $"{Phrase.Bytes(transfer.Stored)} of {Phrase.Bytes(transfer.Total)}, to {transfer.Last.Index}";

    static string Pending(RaftPendingStatus pending) =>
        $"{Number(pending.Proposals)} entries wait to be committed, {Number(pending.Unapplied)} to be applied, "
        + $"{Number(pending.Reads)} reads wait; "
        + $"{Phrase.Bytes(pending.ProposalBytes)} are not yet applied and on its disk";

    static string Number(long number) => number.ToString(CultureInfo.InvariantCulture);

    static string Ms(TimeSpan time) => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.0} ms");

    static string Time(TimeSpan time) => time switch
    {
        { TotalSeconds: < 1 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0} ms"),
        { TotalMinutes: < 2 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0} s"),
        { TotalHours: < 2 } => string.Create(CultureInfo.InvariantCulture, $"{time.TotalMinutes:0} min"),
        _ => string.Create(CultureInfo.InvariantCulture, $"{time.TotalHours:0} h"),
    };

    static string Table(string[] heads, int texts, IEnumerable<string[]> rows)
    {
        var table = new Table { Border = TableBorder.None };
        for (var i = 0; i < heads.Length; i++)
        {
            var column = new TableColumn(new Text(heads[i])).NoWrap().Padding(0, 0, 2, 0);
            table.AddColumn(i < texts ? column.LeftAligned() : column.RightAligned());
        }

        foreach (var row in rows)
            table.AddRow(row.Concat(Enumerable.Repeat("", heads.Length - row.Length)).Select(cell => new Text(cell)));
        using var written = new StringWriter();
        var console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = AnsiSupport.No, ColorSystem = ColorSystemSupport.NoColors, Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(written),
        });
        console.Profile.Width = Width;
        console.Write(table);
        return string.Concat(written.ToString().Split('\n').Select(line => line.TrimEnd())
            .Where(line => line.Length > 0).Select(line => $"{line}\n"));
    }
}
