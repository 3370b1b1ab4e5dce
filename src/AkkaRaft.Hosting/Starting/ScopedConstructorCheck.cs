using System.Reflection;
using AkkaRaft.StateMachine;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Finds scoped services in a state machine's constructor. A host that validates scopes, as in Development, cannot
/// create such a machine, so its start fails. Any other host can, and only gets a warning. It also finds a handler's
/// services that depend on the HTTP request.
/// </summary>
internal sealed class ScopedConstructorCheck(IServiceCollection registrations) : IServiceReview
{
    const string Accessor = "Microsoft.AspNetCore.Http.IHttpContextAccessor";

    public static void AddTo(IServiceCollection services)
    {
        var check = new ScopedConstructorCheck(services);
        services.AddSingleton(check).AddSingleton<IServiceReview>(check).AddScoped(_ => new Probe());
    }

    // Not a refusal, because the service may have a fallback that is meant for this.
    public string? WarningFor(ServiceParameter parameter) => !UsesRequest(parameter.Type, parameter.Key, []) ? null
        : $"{parameter}, which depends on IHttpContextAccessor. A handler runs on the leader, outside of any HTTP "
        + "request, so HttpContext is always null there. Put the user or the tenant into the command or query.";

    /// <exception cref="RaftSettingsException">The host cannot create the machine.</exception>
    public void Run(Type machine, IServiceProvider root)
    {
        if (machine.GetConstructors() is not [var constructor]) return;
        List<string> errors = [.. constructor.GetParameters().Where(IsScoped).Select(parameter =>
            $"The constructor of {machine} takes the scoped service {parameter.ParameterType}. "
            + HandlerServices.ScopedInConstructor)];
        if (errors.Count == 0) return;
        if (ValidatesScopes(root))
            throw new RaftSettingsException("A state machine cannot be created. Nothing was started.", errors);
        foreach (var error in errors) root.GetService<ILogger<Raft>>()?.LogWarning("{Problem}", error);
    }

    static object? KeyOf(ParameterInfo parameter) => parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

    bool IsScoped(ParameterInfo parameter) =>
        Find(parameter.ParameterType, KeyOf(parameter))?.Lifetime == ServiceLifetime.Scoped;

    // It cannot see what a factory resolves.
    bool UsesRequest(Type service, object? key, HashSet<Type> seen) => service.FullName == Accessor
        || (Find(service, key) is { } found
            && (found.IsKeyedService ? found.KeyedImplementationType : found.ImplementationType) is { } type
            && seen.Add(type) && type.GetConstructors().SelectMany(constructor => constructor.GetParameters())
                .Any(parameter => UsesRequest(parameter.ParameterType, KeyOf(parameter), seen)));

    ServiceDescriptor? Find(Type service, object? key) =>
        registrations.LastOrDefault(one => one.ServiceType == service && Equals(one.ServiceKey, key))
        ?? (service.IsConstructedGenericType ? Find(service.GetGenericTypeDefinition(), key) : null);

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
