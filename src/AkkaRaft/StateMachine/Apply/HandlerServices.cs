using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Gives each run of a handler its own scope of services. The scope is created for the first service, so handlers
/// without any cost nothing.
/// </summary>
internal sealed class HandlerServices
{
    public const string ScopedInConstructor = "A state machine lives as long as its node, so all requests would share "
        + "one instance. In a TransactionalStateMachine, make the service a parameter of the handler instead, as in "
        + "Command((Register command, IValidator<Register> validator) => ...). Or register it as a singleton.";

    const int FailuresPerWarning = 1000;

    const string NoProvider = "and the state machine has no service provider with scopes. Pass one to Raft.Start, or "
        + "in a test set Services on the MachineTester or the simulated cluster.";

    const string NotRegistered = "which is not registered. Register it, for example with services.AddScoped.";

    // A run begins and ends on one thread, and long queries run concurrently with other handlers.
    [ThreadStatic]
    static IServiceScope? _scope;

    readonly List<ServiceParameter> _parameters = [];
    long _failedDisposals;

    public IServiceProvider? Provider { get; set; }

    public ILoggingAdapter Log { get; set; } = NoLogger.Instance;

    /// <returns>A function that resolves the service in the scope of the current run.</returns>
    public Func<object?> Declare(ServiceParameter parameter)
    {
        _parameters.Add(parameter);
        return () => Resolve(parameter);
    }

    /// <summary>Names a missing or unusable service; null if there is none. It creates no service.</summary>
    public string? WhyIncomplete()
    {
        if (_parameters.Find(parameter => !parameter.IsOptional && !MayBeRegistered(parameter)) is { } missing)
            return Explain(missing);
        return _parameters.Count > 0 && Provider?.GetService<IServiceReview>() is { } review
            ? _parameters.Select(review.WhyUnusable).FirstOrDefault(why => why is not null)
            : null;
    }

    /// <summary>Disposes the run's services. Call it after serializing the result, which may be lazy.</summary>
    public void EndRun()
    {
        if (_scope is not { } scope) return;
        _scope = null;
        // Nobody waits for the asynchronous part of a disposal, because all other commands would wait too.
        _ = DisposeScope(scope);
    }

    IServiceScopeFactory? Scopes => Provider?.GetService<IServiceScopeFactory>();

    // Not every container can tell what it has.
    bool MayBeRegistered(ServiceParameter parameter) => Scopes is not null && (parameter.Key is { } key
        ? Provider!.GetService<IServiceProviderIsKeyedService>()?.IsKeyedService(parameter.Type, key)
        : Provider!.GetService<IServiceProviderIsService>()?.IsService(parameter.Type)) != false;

    string Explain(ServiceParameter missing) => $"{missing}, {(Scopes is null ? NoProvider : NotRegistered)}";

    object? Resolve(ServiceParameter parameter)
    {
        object? service;
        try
        {
            var services = (_scope ??= Scopes?.CreateScope())?.ServiceProvider;
            service = parameter.Key is { } key
                ? (services as IKeyedServiceProvider)?.GetKeyedService(parameter.Type, key)
                : services?.GetService(parameter.Type);
        }
        catch (Exception cause)
        {
            throw new ServiceResolutionException(
                $"{parameter}, which cannot be created: {UserErrors.MessageOf(cause)}", cause);
        }

        return service is not null || parameter.IsOptional ? service
            : throw new ServiceResolutionException(Explain(parameter));
    }

    [SuppressMessage("Design", "CA1031", Justification = "The run has its outcome already.")]
    async Task DisposeScope(IServiceScope scope)
    {
        try
        {
            await new AsyncServiceScope(scope).DisposeAsync().NoContext();
        }
        catch (Exception cause)
        {
            if (Interlocked.Increment(ref _failedDisposals) is var count && count % FailuresPerWarning == 1)
                Log.Warning(UserErrors.Capture(cause), "a handler's service threw while it was disposed (failure "
                    + "number {0}). The request is not affected, but the other services of its scope may not be "
                    + "disposed. Correct the service: {1}", count, UserErrors.MessageOf(cause));
        }
    }
}

/// <summary>A host's knowledge of its registrations, which a service provider does not expose.</summary>
internal interface IServiceReview
{
    /// <summary>Why the service will not work in a handler; null if nothing is known against it.</summary>
    string? WhyUnusable(ServiceParameter parameter);
}

/// <summary>A handler was not run, because one of its services is missing or cannot be created.</summary>
internal sealed class ServiceResolutionException(string why, Exception? cause = null)
    : InvalidOperationException($"A service is unavailable: {why}", cause);
