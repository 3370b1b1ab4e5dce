using System.Text.RegularExpressions;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// The ActorSystem of <c>builder.AddRaft</c>. Of several calls of <c>AddAkka</c>, Akka.Hosting silently uses only the
/// last one, so this step refuses a host that has another.
/// </summary>
internal sealed partial class OwnedActorSystem : EarlyStep
{
    const string DefaultName = "raft";

    public OwnedActorSystem(IServiceCollection services) => RefuseOthers(services, own: 1);

    public static void AddTo(IServiceCollection services, IConfigurationSection section,
        Action<AkkaConfigurationBuilder> configure)
    {
        RefuseOthers(services, own: 0);
        services.AddAkka(DefaultName, _ => { });
        // AddAkka wants the name now, but the application or its tests may still add sources of settings.
        services.Replace(ServiceDescriptor.Singleton(_ =>
        {
            var akka = new AkkaConfigurationBuilder(services, NameIn(section));
            configure(akka);
            return akka;
        }));
        Prepend<OwnedActorSystem>(services, services);
    }

    static void RefuseOthers(IServiceCollection services, int own)
    {
        if (services.Count(service => service.ServiceType == typeof(AkkaConfigurationBuilder)) <= own) return;
        throw new InvalidOperationException("builder.AddRaft creates the host's only ActorSystem, but the application "
            + "also calls AddAkka, or calls builder.AddRaft twice. Nothing was started. Add actors and further groups "
            + "in the one call, as in builder.AddRaft<Orders>(akka => akka.WithRaft<Stock>(section, \"stock\")). To "
            + "keep your own AddAkka, call WithRaft there, and replace builder.AddRaft by "
            + "builder.Services.AddRaft().");
    }

    /// <summary>The name that the tool assumes for the same settings.</summary>
    static string NameIn(IConfigurationSection section)
    {
        var system = section.GetSection(nameof(RaftOptions.SystemName));
        var given = string.IsNullOrEmpty(system.Value) ? section.GetSection(nameof(RaftOptions.ClusterId)) : system;
        if (string.IsNullOrEmpty(given.Value)) return DefaultName;
        if (SystemName().IsMatch(given.Value)) return given.Value;
        throw EarlyRefusal.Of($"{given.Path} = {given.Value}: the name of an ActorSystem has only letters, digits, '-' "
            + $"and '_', and begins with a letter or digit. Set {system.Path} to such a name, on all nodes.");
    }

    [GeneratedRegex(@"^[a-zA-Z0-9][a-zA-Z0-9_-]*\z")]
    private static partial Regex SystemName();
}
