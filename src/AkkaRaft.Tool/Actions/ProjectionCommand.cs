using System.CommandLine;
using AkkaRaft.Model;

namespace AkkaRaft.Tool;

/// <summary><c>projection set</c>: makes a projection continue after an offset.</summary>
internal static class ProjectionCommand
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    public static Command Create(OperatorProgram app)
    {
        var options = new ClientOptionSet(app, Patience);
        var name = new Argument<string>("name") { Description = "The projection, as akkaraft status shows it." };
        var offset = new Argument<long>("offset")
            { Description = "The last event that counts as handled. With 0, all events are handled again." };
        offset.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: ['-', ..] }]) result.AddError("An offset is 0 or higher.");
        });
        var journal = new Option<string?>("--journal")
            { Description = "The journal's group, if the projection reads several." };
        var set = new Command("set", "Makes a projection continue after an offset, for example to skip an event. An "
            + "earlier offset repeats commands. Exit code 1 if there is no such projection.") { name, offset, journal };
        options.AddTo(set);
        set.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), (client, timeout) =>
            Set(client, result.GetRequiredValue(name), result.GetValue(journal), result.GetValue(offset), timeout)));
        return new Command("projection", "Changes a projection. akkaraft status lists them.") { set };
    }

    static async Task<int> Set(RaftClient client, string name, string? journal, long offset, TimeSpan timeout)
    {
        var known = (await client.Status.GetLeaderStatus(client.Channel.DeadlineOf(timeout), default)).Projections;
        var named = known.Where(one => one.Name == name && (journal is null || one.Journal == journal)).ToList();

        // A projection that has changed its source keeps the position in its former journal.
        if (named.Exists(one => one.IsDeclared)) named.RemoveAll(one => !one.IsDeclared);

        if (named.Count > 1)
            return ExitCodes.Report(ExitCodes.DataSaysNo, $"The projection \"{name}\" reads the journals "
                + $"{string.Join(", ", named.Select(one => one.Journal))}. Nothing was changed. Name one with "
                + "--journal.");

        if (named is not [var found] || !await client.SetProjection(name, found.Journal, offset, timeout))
            return ExitCodes.Report(ExitCodes.DataSaysNo, "The leader does not know "
                + $"{RaftProjectionStatus.TitleOf(name, journal ?? "")}. Nothing was changed. akkaraft status lists "
                + "the projections; check also --group.");

        Console.WriteLine(PrintedText.Line(
            $"{RaftProjectionStatus.TitleOf(name, found.Journal)}: offset {offset}, before that {found.Offset}"));
        return ExitCodes.Done;
    }
}
