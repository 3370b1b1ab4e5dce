using AkkaRaft.Tests.Groups.Queried;

namespace AkkaRaft.Tests.Groups;

/// <summary>A customer's text cannot command the terminal of an operator, or forge a line of the tool.</summary>
[Slow]
public sealed class PrintedTextTests
{
    const string Name = "Cy\u001b[31m\u009b\u202e\nforged";

    [FactWith(Needs.Shell)]
    public async Task The_tool_prints_control_characters_as_escapes()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        await (await cluster.StartAll<Guests>()).Propose(new Invite(Name));
        var peers = string.Join(',', cluster.Groups.Keys.Select(node => $"{node}={cluster.AddressOf(node)}"));

        foreach (var command in new[] { "timers", "timers --json", "state --table guests", "log --writes" })
        {
            var output = await Bash.Succeeds(cluster.FileNamed(""),
                $"akkaraft {command} --cluster test --system tally --timeout 2m --peers {peers}");

            output.ShouldContain(@"Cy\u001B[31m\u009B\u202E\nforged", Case.Sensitive, command);
            output.ShouldNotMatch("[\u001b\u009b\u202e]|\nforged", command);
        }
    }

    public sealed record Invite(string Name);

    public sealed class Guests : TransactionalStateMachine
    {
        public Guests()
        {
            var guests = Table("guests", (Invite invite) => invite.Name);
            Command((Invite invite) =>
            {
                guests.Add(invite);
                After(TimeSpan.FromDays(1), invite.Name, invite);
            });
        }
    }
}
