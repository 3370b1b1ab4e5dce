using System.Data.Common;
using System.Runtime.Serialization;
using Akka.Pattern;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Tests.Storage;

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

/// <summary>Only an error that no retry can fix stops a node.</summary>
public sealed class StorageFailureTests
{
    static readonly (FailureCause Cause, Exception?[] Failures)[] Causes =
    [
        (FailureCause.Transient,
        [
            null, new IOException(), new TimeoutException(), new UnauthorizedAccessException(),
            new ArgumentNullException(), new FileNotFoundException("no", "journal.db"), new RaftStorageException("no"),
            .. States("42P07", "28P01", "3D000", "25006", "23505", "57P01", "53100", "XX000", "42"),
            .. Numbers(9002, 18456), .. Codes(1, 5, 6, 10, 13),
        ]),
        (FailureCause.Refused, [new JournalRefusedException("no", "Stop the other process.")]),
        (FailureCause.Corrupt,
        [
            new RaftInvariantException("no"), new SqliteException("no such table: journal", 1),
            .. States("XX001", "XX002"), .. Numbers(824), .. Codes(11, 26),
        ]),
        (FailureCause.Undecodable, [new SerializationException()]),
        (FailureCause.MissingPrivilege, [.. States("42501"), .. Numbers(229, 230, 262)]),
        (FailureCause.WrongSchema, [.. States("3F000", "42P01", "42S02", "22001"), .. Numbers(207, 208, 2760)]),
        (FailureCause.Misconfigured,
        [
            new ConfigurationException("no"), new TypeLoadException(), new ArgumentException("unknown key"),
            new FileNotFoundException("no", "Npgsql, Culture=neutral, PublicKeyToken=null"),
        ]),
        (FailureCause.ReadOnlyFile, [.. Codes(3, 8, 23)]),
    ];

    [Fact]
    public void The_cause_of_a_failure_decides_between_retry_and_stop_however_it_is_wrapped()
    {
        Causes.Select(row => row.Cause).ShouldBe(Enum.GetValues<FailureCause>());
        foreach (var (cause, failures) in Causes)
        {
            var isTransient = cause == FailureCause.Transient;
            foreach (var failure in failures.Concat(failures.Select(inner => new IOException("outer", inner))))
            {
                StorageFailure.Classify(failure).ShouldBe(cause, $"{failure}");
                KindOf(failure).ShouldBe(isTransient ? FaultType.Transient : FaultType.Permanent, $"{failure}");
                (StorageFailure.Remedy(failure) is null).ShouldBe(isTransient, $"{failure}");
            }
        }
    }

    [Fact]
    public void The_outermost_permanent_cause_decides() =>
        StorageFailure.Classify(new SerializationException("no", new TypeLoadException()))
            .ShouldBe(FailureCause.Undecodable);

    [Fact]
    public void Only_an_unwrapped_read_error_or_checksum_error_may_lead_to_a_repair()
    {
        KindOf(new ReadErrorException("no")).ShouldBe(FaultType.ReadError);
        KindOf(new InvalidDataException()).ShouldBe(FaultType.Corrupt);
        KindOf(new AggregateException(new ReadErrorException("no"))).ShouldBe(FaultType.Transient);
        KindOf(new AggregateException(new InvalidDataException())).ShouldBe(FaultType.Transient);
    }

    [Theory]
    [InlineData("57P01", "terminating connection due to administrator command")]
    [InlineData("57P03", "the database system is starting up")]
    [InlineData("53100", "could not extend file: No space left on device")]
    [InlineData("53300", "sorry, too many clients already")]
    [InlineData("28P01", "password authentication failed: it is being changed")]
    [InlineData("25006", "cannot execute INSERT in a read-only transaction: a standby is being promoted")]
    [InlineData("23505", "duplicate key value: the replay tells who wrote")]
    [InlineData(null, "Failed to connect")]
    public void A_transient_server_error_has_no_remedy(string? state, string message) =>
        StorageFailure.Remedy(new ServerError(state, message)).ShouldBeNull();

    [Theory]
    [InlineData("42501", "lacks a right")]
    [InlineData("42P01", "hocon/postgresql.sql")]
    [InlineData("42703", "tables are missing, or are not those of")]
    [InlineData("XX001", "corrupt")]
    public void A_permanent_server_error_has_a_remedy(string state, string remedy) =>
        StorageFailure.Remedy(new ServerError(state, "no")).ShouldNotBeNull().ShouldContain(remedy);

    [Theory]
    [InlineData(208, "hocon/sqlserver.sql")]
    [InlineData(229, "lacks a right")]
    [InlineData(9002, null)]
    [InlineData(18456, null)]
    public void SQL_Server_errors_are_classified_by_number(int number, string? remedy)
    {
        var advice = StorageFailure.Remedy(new ServerError(null, "no", number));

        if (remedy is null) advice.ShouldBeNull();
        else advice.ShouldNotBeNull().ShouldContain(remedy);
    }

    [Theory]
    [InlineData(13, false)]   // full
    [InlineData(10, false)]   // an error of the disk
    [InlineData(5, false)]    // busy
    [InlineData(11, true)]    // corrupt
    [InlineData(26, true)]    // no database
    [InlineData(8, true)]     // read-only
    public void SQLite_errors_are_classified_by_code(int code, bool isPermanent) =>
        (StorageFailure.Remedy(new SqliteException("no", code)) is not null).ShouldBe(isPermanent);

    [Fact]
    public void An_event_that_cannot_be_deserialized_has_a_remedy() =>
        StorageFailure.Remedy(new SerializationException("event 7 cannot be read"))
            .ShouldNotBeNull().ShouldContain("two ways to recover");

    [Fact]
    public void Wrapping_exceptions_do_not_hide_the_cause()
    {
        var cause = new ServerError("42501", "permission denied for table journal");
        var both = new AggregateException("rolling back failed", new IOException("broken"), cause);
        var layered = new OpenCircuitException(both, TimeSpan.Zero);

        StorageFailure.Remedy(layered).ShouldNotBeNull();
        StorageFailure.MessageOf(layered).ShouldBe("permission denied for table journal");
        StorageFailure.MessageOf(new ServerErrorAround(new IOException("Connection refused")))
            .ShouldBe("Failed to connect: Connection refused");
    }

    static FaultType KindOf(Exception? failure) => NodeFault.Of(JournalKind.Log, "failed", failure).Kind;

    static IEnumerable<Exception> States(params string[] all) => all.Select(state => new ServerError(state, "no"));

    static IEnumerable<Exception> Numbers(params int[] all) => all.Select(one => new ServerError(null, "no", one));

    static IEnumerable<Exception> Codes(params int[] all) => all.Select(code => new SqliteException("no", code));

    sealed class ServerErrorAround(Exception inner) : DbException("Failed to connect", inner);
}
