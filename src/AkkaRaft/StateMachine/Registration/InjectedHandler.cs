using System.Linq.Expressions;
using System.Reflection;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.StateMachine;

/// <summary>A handler's parameter that is filled from dependency injection.</summary>
/// <param name="Message">The command or query of the handler.</param>
/// <param name="Type">The service.</param>
/// <param name="Key">The key of <see cref="FromKeyedServicesAttribute"/>, if any.</param>
/// <param name="IsOptional">Whether the parameter has the default value null.</param>
internal sealed record ServiceParameter(Type Message, Type Type, object? Key, bool IsOptional)
{
    public override string ToString() =>
        $"the handler of {Message} takes the service {Type}{(Key is null ? "" : $" with the key \"{Key}\"")}";
}

/// <summary>Registers a handler that has services as further parameters.</summary>
internal static class InjectedHandler
{
    public static void Register(Delegate handler, int since, MachineHandlers handlers, HandlerServices services,
        bool isLong = false)
    {
        ArgumentNullException.ThrowIfNull(handler);
        var invoke = handler.GetType().GetMethod(nameof(Action.Invoke))!;
        var types = Array.ConvertAll(invoke.GetParameters(), parameter => parameter.ParameterType);
        if (types is not [var message, ..] || Array.Exists(types, type => type.IsByRef))
            throw new ArgumentException("A handler takes its command or query as the first parameter, followed by its "
                + "services, and none of them by reference: (Register command, IValidator<Register> validator) => ...");

        // Attributes are on the method. Its first parameter may be bound, as that of an extension method is.
        var declared = handler.Method.GetParameters()[^(types.Length - 1)..];
        var input = Expression.Parameter(typeof(object));
        List<Expression> arguments = [Expression.Convert(input, message)];
        foreach (var (type, parameter) in types.Skip(1).Zip(declared))
        {
            var key = parameter.GetCustomAttribute<FromKeyedServicesAttribute>()?.Key;
            var resolve = type == typeof(CancellationToken) && key is null
                ? () => HandlerRun.Current?.Token ?? CancellationToken.None
                : services.Declare(new ServiceParameter(message, type, key,
                    !type.IsValueType && parameter is { HasDefaultValue: true, DefaultValue: null }));
            arguments.Add(Expression.Convert(Expression.Invoke(Expression.Constant(resolve)), type));
        }

        var (call, result) = (Expression.Invoke(Expression.Constant(handler), arguments), invoke.ReturnType);
        Expression body = result == typeof(void) ? Expression.Block(call, Expression.Constant(null))
            : Expression.Convert(call, typeof(object));
        handlers.Add(message, result == typeof(void) || result == typeof(object) ? null : result, handler,
            Expression.Lambda<Func<object, object?>>(body, input).Compile(), since, isLong);
    }
}
