using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary>All commands for operators.</summary>
public static class OperatorCommands
{
    /// <summary>Creates the commands.</summary>
    public static IEnumerable<Command> Create(OperatorProgram app) =>
    [
        .. StatusCommands.Create(app),
        DashboardCommand.Create(app),
        MembersCommands.Create(app),
        CheckCommand.Create(),
        new LogCommand(app).Create(),
        new StateCommand(app).Create(),
        new RowCommands(app).Create(),
        .. app.ServesAnyGroup ? RequestCommands.Create(app) : [],
        .. app.ServesAnyGroup ? [new PurgeCommand(app).Create()] : Array.Empty<Command>(),
        .. app.ServesAnyGroup ? [new SqlCommand(app).Create()] : Array.Empty<Command>(),
        .. app.ServesAnyGroup ? [JournalCommands.Create(app)] : Array.Empty<Command>(),
        .. ReplicaCommands.Create(app),
        .. ActionCommands.Create(app),
        HoldsCommand.Create(app),
        ProjectionCommand.Create(app),
        RestoreCommand.Create(app),
        RecoverCommand.Create(app),
        BackupCommands.Create(app),
        .. ArchiveCommands.Create(app),
        TransferCommand.Create(app),
        SecretCommands.Create(),
        CertsCommands.Create(),
        .. CoordinationGroup.Commands(app),
    ];
}
