using System.Data.Common;
using System.Runtime.Serialization;
using Akka.Pattern;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Journals;

/// <summary>SQL Server's driver has no SQLSTATE, only the error number.</summary>
internal sealed class ServerError : DbException
{
    public ServerError(string? state, string message, int? number = null)
        : base(message)
    {
        SqlState = state;
        if (number is not null) Data["HelpLink.EvtID"] = $"{number}";
    }

    public override string? SqlState { get; }
}

/// <summary>Only an error that no retry can repair ends a node.</summary>
public sealed class StorageFailureTests
{
    [Theory]
    [InlineData("57P01", "terminating connection due to administrator command")]
    [InlineData("57P03", "the database system is starting up")]
    [InlineData("53100", "could not extend file: No space left on device")]
    [InlineData("53300", "sorry, too many clients already")]
    [InlineData("28P01", "password authentication failed: it is being changed")]
    [InlineData("25006", "cannot execute INSERT in a read-only transaction: a standby is being promoted")]
    [InlineData("23505", "duplicate key value: the replay tells who wrote")]
    [InlineData(null, "Failed to connect")]
    public void What_a_server_says_in_passing_is_waited_for(string? state, string message) =>
        StorageFailure.Remedy(new ServerError(state, message)).ShouldBeNull();

    [Theory]
    [InlineData("42501", "lacks a right")]
    [InlineData("42P01", "hocon/postgresql.sql")]
    [InlineData("42703", "tables are missing, or are not those of")]
    [InlineData("XX001", "corrupt")]
    public void What_people_must_mend_has_a_way_out(string state, string way) =>
        StorageFailure.Remedy(new ServerError(state, "no")).ShouldNotBeNull().ShouldContain(way);

    [Theory]
    [InlineData(208, "hocon/sqlserver.sql")]
    [InlineData(229, "lacks a right")]
    [InlineData(9002, null)]
    [InlineData(18456, null)]
    public void SQL_Server_speaks_in_numbers(int number, string? way)
    {
        var told = StorageFailure.Remedy(new ServerError(null, "no", number));

        if (way is null) told.ShouldBeNull();
        else told.ShouldNotBeNull().ShouldContain(way);
    }

    [Theory]
    [InlineData(13, false)]   // full
    [InlineData(10, false)]   // an error of the disk
    [InlineData(5, false)]    // busy
    [InlineData(11, true)]    // corrupt
    [InlineData(26, true)]    // no database
    [InlineData(8, true)]     // read-only
    public void SQLite_has_codes(int code, bool lasts) =>
        (StorageFailure.Remedy(new SqliteException("no", code)) is not null).ShouldBe(lasts);

    [Fact]
    public void Stored_events_that_cannot_be_read_do_not_get_better() =>
        StorageFailure.Remedy(new SerializationException("event 7 cannot be read"))
            .ShouldNotBeNull().ShouldContain("two ways to recover");

    [Fact]
    public void Layers_above_the_cause_hide_nothing()
    {
        var cause = new ServerError("42501", "permission denied for table journal");
        var both = new AggregateException("rolling back failed", new IOException("broken"), cause);
        var layered = new OpenCircuitException(both, TimeSpan.Zero);

        StorageFailure.Remedy(layered).ShouldNotBeNull();
        StorageFailure.Words(layered).ShouldBe("permission denied for table journal");
        StorageFailure.Words(new ServerErrorAround(new IOException("Connection refused")))
            .ShouldBe("Failed to connect: Connection refused");
    }

    sealed class ServerErrorAround(Exception inner) : DbException("Failed to connect", inner);
}
