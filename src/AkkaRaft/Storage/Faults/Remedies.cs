namespace AkkaRaft.Storage;

/// <summary>Advice for the operator of a node that cannot repair itself.</summary>
internal static class Remedies
{
    public const string OfLostEnd =
        "If other nodes of the group have a leader, remove this node from it, empty its folder, and add it again. "
        + "If they cannot elect one, recover an intact node (docs/troubleshooting.md, \"A lost majority\"). Otherwise "
        + "restore a backup, or a copy of the entire data-dir that was made after the process last stopped.";

    public const string OfReadError = "The data may be intact: check the disk and its mount, and start again.";

    /// <summary>Advice for a corrupt journal whose earlier events are intact.</summary>
    public const string OfCorruption = OfLostEnd + " Or recover this node, which keeps what precedes the corruption.";

    public static string? Of(FailureCause cause) => cause switch
    {
        FailureCause.Corrupt => "The stored data is corrupt. " + SnapshotErrors.Remedies,
        FailureCause.Undecodable => SnapshotErrors.Remedies,
        FailureCause.MissingPrivilege =>
            "The database's user lacks a right. It needs SELECT, INSERT, UPDATE and DELETE on the tables \"journal\" "
            + "and \"snapshot\". It needs the right to create tables only if the node is to create them: otherwise "
            + "their owner creates them once, with hocon/postgresql.sql or hocon/sqlserver.sql.",
        FailureCause.WrongSchema =>
            "The tables are missing, or are not those of Akka.Persistence.Sql. Create them once with "
            + "hocon/postgresql.sql or hocon/sqlserver.sql, in the database and schema that the plug-in's block names.",
        FailureCause.Misconfigured =>
            "The plug-in cannot work as it is configured: correct its block in the configuration, and check that the "
            + "application references the database's driver.",
        FailureCause.ReadOnlyFile =>
            "Let the user that this process runs as write to the data folder, and check that it is not mounted "
            + "read-only.",
        _ => null,
    };
}
