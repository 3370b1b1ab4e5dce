using System.CommandLine;
using Akka.DependencyInjection;
using AkkaRaft.Hosting.Commands;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Hosting.Backups;

/// <summary><c>SERVICE akkaraft fold</c>: folds with the service's state machine and settings.</summary>
internal static class ServiceFold
{
    public static Command Create(IdleService service)
    {
        var fold = new FoldCommand();
        fold.Archive.Description += " [default: the service's Backup:Folder]";
        fold.Cluster.Description += " [default: the service's ClusterId]";
        return fold.Create(result => Open(service, fold, result), service.Stopping);
    }

    static async Task<FoldSubject> Open(IdleService service, FoldCommand fold, ParseResult result)
    {
        var (nodes, named) = (GroupStarts.DeclaredNodes(service.Akka), result.GetValue(fold.Group));
        if (nodes.FindAll(one => named is null || one.Declaration!.Group.Value == named)
            is not [{ Declaration: { } node, Type: var type }])
            throw new FormatException("This service has the groups ["
                + $"{string.Join(", ", nodes.Select(one => one.Declaration!.Group))}]. Name one of them with --group.");
        var settings = node.CurrentSettings;
        var location = result.GetValue(fold.Archive) ?? node.BackupLocation
            ?? throw new FormatException("The service's settings have no Backup:Folder. Name it with --archive.");
        var cluster = result.GetValue(fold.Cluster) ?? settings.ClusterId.Value;
        var archive = await RaftArchive.Open(BackupSchedule.Open(location, service.Services.GetService),
            string.IsNullOrEmpty(cluster) ? null : new ClusterId(cluster), node.Group).NoContext();

        var system = service.StartOffline();
        return new FoldSubject(archive, system, DependencyResolver.For(system).Props(type), settings);
    }
}
