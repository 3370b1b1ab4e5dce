using System.CommandLine;
using System.CommandLine.Help;
using Akka.Actor;
using Akka.DependencyInjection;
using Akka.Hosting;
using AkkaRaft.Hosting.Starting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Backups;

/// <summary>
/// Runs <c>SERVICE akkaraft fold ...</c>, which needs the service's state machine, and ends the process. It needs no
/// code in the service, because an operator may have only its image.
/// </summary>
/// <remarks>It precedes the ActorSystem, which would open the port of a node that may be running.</remarks>
internal sealed class ServiceCommandLine : EarlyStep
{
    const string Word = "akkaraft";
    const int Usage = 2;

    /// <summary>Nothing may reach the network or run the application's actors.</summary>
    const string Offline = """
        akka.actor.provider = local
        akka.extensions = []
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.log-config-on-start = off
        """;

    readonly IServiceProvider _services;
    readonly FoldCommand _fold = new();

    public ServiceCommandLine(IServiceProvider services, IHostApplicationLifetime lifetime)
    {
        _services = services;
        _fold.Archive.Description += " [default: the service's Backup:Folder]";
        _fold.Cluster.Description += " [default: the service's ClusterId]";
        var root = new Command(Word, "The commands of AkkaRaft that need this service's state machine.")
            { _fold.Create(Open, lifetime.ApplicationStopping), new HelpOption() };
        var parsed = root.Parse(Arguments!, new ParserConfiguration { ResponseFileTokenReplacer = null });
        var code = parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null })
            .GetAwaiter().GetResult();
        Environment.Exit(parsed.Errors.Count > 0 && code != 0 ? Usage : code);
    }

    /// <summary>The process's arguments after the first, if that is "akkaraft"; otherwise null.</summary>
    public static string[]? Arguments => Environment.GetCommandLineArgs() is [_, Word, .. var rest] ? rest : null;

    async Task<FoldSubject> Open(ParseResult result)
    {
        var akka = _services.GetRequiredService<AkkaConfigurationBuilder>();
        var (nodes, named) = (GroupStarts.DeclaredNodes(akka), result.GetValue(_fold.Group));
        if (nodes.FindAll(one => named is null || one.Declaration!.Group.Value == named)
            is not [{ Declaration: { } node, Type: var type }])
            throw new FormatException("This service has the groups ["
                + $"{string.Join(", ", nodes.Select(one => one.Declaration!.Group))}]. Name one of them with --group.");
        var settings = node.CurrentSettings;
        var location = result.GetValue(_fold.Archive) ?? node.BackupLocation
            ?? throw new FormatException("The service's settings have no Backup:Folder. Name it with --archive.");
        var cluster = result.GetValue(_fold.Cluster) ?? settings.ClusterId.Value;
        var archive = await RaftArchive.Open(BackupSchedule.Open(location, _services.GetService),
            string.IsNullOrEmpty(cluster) ? null : new ClusterId(cluster), node.Group).NoContext();

        // The host's own system has the application's serializers.
        akka.WithActorRefProvider(ProviderSelection.Local.Instance).AddHocon(Offline, HoconAddMode.Prepend);
        var system = _services.GetRequiredService<ActorSystem>();
        return new FoldSubject(archive, system, DependencyResolver.For(system).Props(type), settings);
    }
}
