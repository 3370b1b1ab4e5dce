using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Finds scoped services in a state machine's constructor. A host that validates scopes, as in Development, cannot
/// create such a machine, so its start fails. Any other host can, and only gets a warning.
/// </summary>
internal sealed class ScopedConstructorCheck(IServiceCollection registrations)
{
    public static void AddTo(IServiceCollection services) =>
        services.AddSingleton(new ScopedConstructorCheck(services)).AddScoped(_ => new Probe());

    /// <exception cref="RaftSettingsException">The host cannot create the machine.</exception>
    public void Run(Type machine, IServiceProvider root)
    {
        if (machine.GetConstructors() is not [var constructor]) return;
        List<string> errors = [.. constructor.GetParameters().Where(IsScoped).Select(parameter =>
            $"The constructor of {machine} takes the scoped service {parameter.ParameterType}. "
            + StateMachine.HandlerServices.ScopedInConstructor)];
        if (errors.Count == 0) return;
        if (ValidatesScopes(root))
            throw new RaftSettingsException("A state machine cannot be created. Nothing was started.", errors);
        foreach (var error in errors) root.GetService<ILogger<Raft>>()?.LogWarning("{Problem}", error);
    }

    bool IsScoped(ParameterInfo parameter)
    {
        var (type, key) = (parameter.ParameterType, parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key);
        var found = Find(type) ?? (type.IsGenericType ? Find(type.GetGenericTypeDefinition()) : null);
        return found?.Lifetime == ServiceLifetime.Scoped;

        ServiceDescriptor? Find(Type service) =>
            registrations.LastOrDefault(one => one.ServiceType == service && Equals(one.ServiceKey, key));
    }

    // A provider does not expose its options.
    static bool ValidatesScopes(IServiceProvider root)
    {
        try
        {
            root.GetService<Probe>();
            return false;
        }
        catch (InvalidOperationException)
        {
            return true;
        }
    }

    sealed class Probe;
}
