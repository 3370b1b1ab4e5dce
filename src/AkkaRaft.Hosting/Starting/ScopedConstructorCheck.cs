using System.Reflection;
using AkkaRaft.StateMachine;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Finds the services that a state machine cannot use: scoped ones in its constructor, which all requests would share,
/// and those that depend on the HTTP request, which would never see one.
/// </summary>
internal sealed class ScopedConstructorCheck(IServiceCollection registrations) : IServiceReview
{
    const string Accessor = "Microsoft.AspNetCore.Http.IHttpContextAccessor";

    const string NoRequest = "which depends on IHttpContextAccessor. A handler runs on the leader, outside of any HTTP "
        + "request, so HttpContext is always null there. Put the user or the tenant into the command or query. If the "
        + "service is meant to work without a request, register it with a factory.";

    public static void AddTo(IServiceCollection services)
    {
        var check = new ScopedConstructorCheck(services);
        services.AddSingleton(check).AddSingleton<IServiceReview>(check);
    }

    public string? WhyUnusable(ServiceParameter parameter) =>
        UsesRequest(parameter.Type, parameter.Key) ? $"{parameter}, {NoRequest}" : null;

    /// <exception cref="RaftSettingsException">The machine's constructor takes such a service.</exception>
    public void Run(Type machine)
    {
        if (machine.GetConstructors() is not [var constructor]) return;
        List<string> errors = [.. constructor.GetParameters().Select(WhyUnusable).OfType<string>()];
        if (errors.Count > 0)
            throw new RaftSettingsException("A state machine cannot be created. Nothing was started.", errors);
    }

    static object? KeyOf(ParameterInfo parameter) => parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;

    string? WhyUnusable(ParameterInfo parameter)
    {
        var (type, key) = (parameter.ParameterType, KeyOf(parameter));
        var start = $"The constructor of {parameter.Member.DeclaringType} takes";
        var scoped = WithDependencies(type, key, [])
            .FirstOrDefault(service => service.Lifetime == ServiceLifetime.Scoped)?.ServiceType;
        if (scoped is null) return UsesRequest(type, key) ? $"{start} {type}, {NoRequest}" : null;
        return $"{start} {(scoped == type ? "" : $"{type}, which needs ")}the scoped service {scoped}. "
            + HandlerServices.ScopedInConstructor;
    }

    bool UsesRequest(Type type, object? key) =>
        WithDependencies(type, key, []).Any(service => service.ServiceType.FullName == Accessor);

    // It cannot see what a factory resolves.
    IEnumerable<ServiceDescriptor> WithDependencies(Type service, object? key, HashSet<ServiceDescriptor> seen)
    {
        if (Find(service, key) is not { } found || !seen.Add(found)) return [];
        var type = found.IsKeyedService ? found.KeyedImplementationType : found.ImplementationType;
        return (type?.GetConstructors() ?? []).SelectMany(constructor => constructor.GetParameters())
            .SelectMany(parameter => WithDependencies(parameter.ParameterType, KeyOf(parameter), seen)).Prepend(found);
    }

    ServiceDescriptor? Find(Type service, object? key) =>
        registrations.LastOrDefault(one => one.ServiceType == service && Equals(one.ServiceKey, key))
        ?? (service.IsConstructedGenericType ? Find(service.GetGenericTypeDefinition(), key) : null);
}
