using System.Data.Common;
using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Pattern;
using Microsoft.Data.Sqlite;

namespace AkkaRaft.Storage;

/// <summary>
/// Tells failures that may pass (a restart, a full disk) from those that need an operator. An unknown one may pass: a
/// node that retries can still be stopped, but a stopped one serves nobody when its storage is back.
/// </summary>
internal static class StorageFailure
{
    const string Rights =
        "The database's user lacks a right. It needs SELECT, INSERT, UPDATE and DELETE on the tables \"journal\" and "
        + "\"snapshot\". It needs the right to create tables only if the node is to create them: otherwise their owner "
        + "creates them once, with hocon/postgresql.sql or hocon/sqlserver.sql.";

    const string Tables =
        "The tables are missing, or are not those of Akka.Persistence.Sql. Create them once with hocon/postgresql.sql "
        + "or hocon/sqlserver.sql, in the database and schema that the plug-in's block names.";

    const string Setup =
        "The plug-in cannot work as it is configured: correct its block in the configuration, and see that the "
        + "application references the database's driver.";

    const string Damaged = "The stored data is corrupt. " + SnapshotErrors.Remedies;

    /// <summary>Null if the failure may pass.</summary>
    public static string? Remedy(Exception? cause) =>
        All(cause).Select(RemedyOfOne).FirstOrDefault(way => way is not null);

    public static bool IsMissingTable(DbException failure) =>
        failure.SqlState is "42P01" or "42S02" || NumberOf(failure) == 208;

    /// <summary>The message of the database or the disk.</summary>
    public static string Words(Exception? cause)
    {
        var all = All(cause).ToList();
        var said = all.Find(one => one is DbException)
            ?? all.Find(one => one is not (AggregateException or OpenCircuitException));
        if (said is null) return cause?.Message ?? "no cause was told";
        var root = All(said).Last();
        return said.Message.Contains(root.Message, StringComparison.Ordinal)
            ? said.Message
            : $"{said.Message}: {root.Message}";
    }

    static string? RemedyOfOne(Exception cause) => cause switch
    {
        JournalRefusedException refused => refused.Remedy,
        RaftInvariantException => Damaged,
        // Also for events of a newer release.
        SerializationException => SnapshotErrors.Remedies,
        SqliteException sqlite => OfSqlite(sqlite),
        DbException { SqlState: { Length: 5 } state } => OfState(state),
        DbException other => OfSqlServer(other),
        ConfigurationException or TypeLoadException => Setup,
        // An unknown key in the connection string.
        ArgumentException when cause.GetType() == typeof(ArgumentException) => Setup,
        // A missing assembly, by its full name.
        FileNotFoundException { FileName: { } name } when name.Contains("PublicKeyToken=", StringComparison.Ordinal) =>
            Setup,
        _ => null,
    };

    // https://www.sqlite.org/rescode.html
    static string? OfSqlite(SqliteException failure) => failure.SqliteErrorCode switch
    {
        11 or 26 => Damaged,
        3 or 8 or 23 => "Let the user that this process runs as write to the data folder, and see that it is not "
            + "mounted read-only.",
        1 when failure.Message.Contains("no such ", StringComparison.Ordinal) => Damaged,
        _ => null,
    };

    // https://www.postgresql.org/docs/current/errcodes-appendix.html; MySQL uses them, too. These may pass: a refused
    // login (28...), a missing (3D000) or read-only (25006) database.
    static string? OfState(string state) => state switch
    {
        "42501" => Rights,
        "42P07" => null,
        "3F000" => Tables,
        "XX001" or "XX002" => Damaged,
        _ when state[..2] is "42" or "22" => Tables,
        _ => null,
    };

    // SqlClient has no SQLSTATE; the error number is here.
    // https://learn.microsoft.com/sql/relational-databases/errors-events/database-engine-events-and-errors
    static string? OfSqlServer(DbException failure) => NumberOf(failure) switch
    {
        229 or 230 or 262 => Rights,
        207 or 208 or 2760 => Tables,
        824 => Damaged,
        _ => null,
    };

    static int? NumberOf(DbException failure) =>
        int.TryParse(
            failure.Data["HelpLink.EvtID"] as string, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    static IEnumerable<Exception> All(Exception? cause)
    {
        if (cause is null) return [];
        IEnumerable<Exception> inner = cause is AggregateException several ? several.InnerExceptions
            : cause.InnerException is { } one ? [one] : [];
        return inner.SelectMany(All).Prepend(cause);
    }
}
