using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary><c>migration retry</c>: lets the leader run the steps of a failed migration again.</summary>
internal static class MigrationCommand
{
    public static Command Create(OperatorProgram app)
    {
        var options = new ClientOptionSet(app, TimeSpan.FromSeconds(20));
        var retry = new Command("retry", "Runs the Version steps of a failed migration again.");
        options.AddTo(retry);
        retry.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), async (client, timeout) =>
        {
            await client.RetryMigration(timeout, CancellationToken.None);
            Console.WriteLine("If a migration is pending, the leader now tries it again. status shows the outcome.");
            return ExitCodes.Done;
        }));
        return new Command("migration", "Controls the migration to a new version of the state machine.") { retry };
    }
}
