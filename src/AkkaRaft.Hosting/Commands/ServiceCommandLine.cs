using System.CommandLine;
using System.CommandLine.Help;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Configuration;
using Akka.Hosting;
using AkkaRaft.Hosting.Backups;
using AkkaRaft.Hosting.Starting;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Commands;

/// <summary>
/// Runs <c>SERVICE akkaraft COMMAND ...</c> in place of the service, and ends the process. These commands need the
/// service's types. They need no code in the service, because an operator may have only its image.
/// </summary>
/// <remarks>It precedes the hosted services, and the ActorSystem, whose port a running node may hold.</remarks>
internal sealed class ServiceCommandLine : EarlyStep
{
    const string Word = "akkaraft";

    static readonly ConditionalWeakTable<AkkaConfigurationBuilder, List<Func<IdleService, Command>>> Added = [];

    public ServiceCommandLine(IServiceProvider services, IServiceCollection registrations) =>
        Environment.Exit(Run(new IdleService(services, registrations)).GetAwaiter().GetResult());

    /// <summary>The process's arguments after the first, if that is "akkaraft"; otherwise null.</summary>
    public static string[]? Arguments => Environment.GetCommandLineArgs() is [_, Word, .. var rest] ? rest : null;

    /// <summary>Gives the service a command of another package. <c>fold</c> is always there.</summary>
    public static void Add(AkkaConfigurationBuilder akka, Func<IdleService, Command> create) =>
        Added.GetOrCreateValue(akka).Add(create);

    [SuppressMessage("Design", "CA1031", Justification = "Any failure becomes a message and an exit code.")]
    static async Task<int> Run(IdleService service)
    {
        var root = new Command(Word, "The commands of AkkaRaft that need this service's types. They start none of its "
            + "actors or hosted services.") { ServiceFold.Create(service), new HelpOption() };
        foreach (var create in Added.GetOrCreateValue(service.Akka)) root.Add(create(service));
        var parsed = root.Parse(Arguments!, new ParserConfiguration { ResponseFileTokenReplacer = null });
        try
        {
            var code = await parsed.InvokeAsync(new InvocationConfiguration
            {
                ProcessTerminationTimeout = null,
                EnableDefaultExceptionHandler = false,
            }).NoContext();
            return parsed.Errors.Count > 0 && code != ServiceExit.Done ? ServiceExit.Usage : code;
        }
        catch (Exception failed)
        {
            return Report(service, failed);
        }
        finally
        {
            await service.Stop().NoContext();
        }
    }

    /// <summary>Prints the error with the causes that it does not quote, such as a database driver's.</summary>
    static int Report(IdleService service, Exception failed)
    {
        var (text, code) = ("", ServiceExit.Failed);
        for (var cause = failed; cause is not null; cause = cause.InnerException)
        {
            if (cause is RaftSettingsException or ConfigurationException) code = ServiceExit.Usage;
            if (cause is not AggregateException && !text.Contains(cause.Message.TrimEnd('.'), StringComparison.Ordinal))
                text = $"{text} {cause.Message}".TrimStart();
        }

        service.Progress.Say(text);
        return code;
    }
}
