using AkkaRaft.TestKit;

namespace Raft.Service1.Tests;

/// <summary>
/// This build on the data of earlier ones. Before you deploy, put a recent backup of production into Tests/Backups.
/// The sample there has two tickets: replace it when you replace the SeatMachine.
/// </summary>
public sealed class BackupTests
{
    // Set in Tests.csproj. The files are read in place, because they may be large.
    static readonly string Folder = (string)AppContext.GetData("BackupFolder")!;

    public static TheoryData<string> Backups =>
        new(new DirectoryInfo(Folder).GetFiles("*", new EnumerationOptions()).Select(file => file.Name));

    [Theory, MemberData(nameof(Backups))]
    public void The_migrations_succeed_and_all_data_is_readable(string file)
    {
        using var seats = new MachineTester<SeatMachine>();

        // Runs the pending migrations, and throws with a list of the rows, timers and messages that are unreadable.
        seats.RestoreBackupFile(Path.Combine(Folder, file));

        seats.Apply(new Reserve("a new seat", "eve"));
        Assert.Equal("eve", seats.Query(new BuyerOf("a new seat")));
    }
}
