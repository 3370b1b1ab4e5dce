using System.Data.Common;
using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Pattern;
using Microsoft.Data.Sqlite;
using static AkkaRaft.Storage.FailureCause;

namespace AkkaRaft.Storage;

/// <summary>Why a storage operation failed. Every cause but <see cref="Transient"/> needs an operator.</summary>
internal enum FailureCause
{
    Transient,
    Refused,
    Corrupt,
    Undecodable,
    MissingPrivilege,
    WrongSchema,
    Misconfigured,
    ReadOnlyFile,
}

/// <summary>
/// Classifies the exceptions of disks and databases. An unknown one counts as transient: an operator can still stop a
/// node that retries, but a node that has stopped serves nobody when its storage is back.
/// </summary>
internal static class StorageFailure
{
    /// <summary>Returns the cause of the outermost exception that is not transient, if there is one.</summary>
    public static FailureCause Classify(Exception? failure) => CauseOf(Decisive(failure));

    /// <summary>Advice for an operator; null for a transient failure.</summary>
    public static string? Remedy(Exception? failure) =>
        (Decisive(failure) as JournalRefusedException)?.Remedy ?? Remedies.Of(Classify(failure));

    public static bool IsMissingTable(DbException failure) =>
        failure.SqlState is "42P01" or "42S02" || NumberOf(failure) == 208;

    /// <summary>What failed and why, short enough for a status.</summary>
    public static string Describe(string what, Exception? cause) =>
        QuotedError.Short(cause is null ? what : $"{what}: {MessageOf(cause)}");

    /// <summary>The message of the database or the disk, without the exceptions that wrap it.</summary>
    public static string MessageOf(Exception? cause)
    {
        var all = All(cause).ToList();
        var relevant = all.Find(one => one is DbException)
            ?? all.Find(one => one is not (AggregateException or OpenCircuitException));
        if (relevant is null) return cause?.Message ?? "the cause is unknown";
        var root = All(relevant).Last();
        return relevant.Message.Contains(root.Message, StringComparison.Ordinal)
            ? relevant.Message
            : $"{relevant.Message}: {root.Message}";
    }

    static Exception? Decisive(Exception? failure) =>
        All(failure).FirstOrDefault(one => CauseOf(one) != Transient);

    static FailureCause CauseOf(Exception? failure) => failure switch
    {
        JournalRefusedException => Refused,
        RaftInvariantException => Corrupt,
        // Includes events that a newer release wrote.
        SerializationException => Undecodable,
        SqliteException sqlite => OfSqlite(sqlite),
        DbException { SqlState: { Length: 5 } state } => OfState(state),
        DbException other => OfSqlServer(other),
        ConfigurationException or TypeLoadException => Misconfigured,
        // An unknown key in the connection string.
        ArgumentException when failure.GetType() == typeof(ArgumentException) => Misconfigured,
        // A missing assembly, recognized by its full name.
        FileNotFoundException { FileName: { } name } when name.Contains("PublicKeyToken=", StringComparison.Ordinal) =>
            Misconfigured,
        _ => Transient,
    };

    // https://www.sqlite.org/rescode.html
    static FailureCause OfSqlite(SqliteException failure) => failure.SqliteErrorCode switch
    {
        11 or 26 => Corrupt,
        3 or 8 or 23 => ReadOnlyFile,
        1 when failure.Message.Contains("no such ", StringComparison.Ordinal) => Corrupt,
        _ => Transient,
    };

    // https://www.postgresql.org/docs/current/errcodes-appendix.html; MySQL uses these codes too. A refused login
    // (28...) and a missing (3D000) or read-only (25006) database are transient.
    static FailureCause OfState(string state) => state switch
    {
        "42501" => MissingPrivilege,
        "42P07" => Transient,
        "XX001" or "XX002" => Corrupt,
        _ when state is "3F000" || state[..2] is "42" or "22" => WrongSchema,
        _ => Transient,
    };

    // SqlClient reports an error number instead of a SQLSTATE.
    // https://learn.microsoft.com/sql/relational-databases/errors-events/database-engine-events-and-errors
    static FailureCause OfSqlServer(DbException failure) => NumberOf(failure) switch
    {
        229 or 230 or 262 => MissingPrivilege,
        207 or 208 or 2760 => WrongSchema,
        824 => Corrupt,
        _ => Transient,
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
