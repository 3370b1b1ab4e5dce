using System.Reflection;
using System.Reflection.Emit;
using System.Security.Cryptography;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>What the value that a constructor gives to a member depends on, in ascending uncertainty.</summary>
internal enum ValueSource
{
    Constant,

    /// <summary>The other members.</summary>
    Computed,

    /// <summary>Something outside the object, such as a clock.</summary>
    Varying,
}

/// <summary>Reads in the code of a constructor where the value of a member comes from.</summary>
/// <remarks>
/// Running the constructor cannot tell: <c>DateTime.Today</c> looks like a constant until the next day. The code is
/// taken as a sequence of statements, each of which ends with an assignment, a guard or a call on the object itself.
/// </remarks>
internal sealed class ConstructorCode(ContractMember member)
{
    static readonly string[] VaryingTypes =
        ["Random", nameof(RandomNumberGenerator), nameof(Environment), nameof(TimeProvider), nameof(HashCode)];

    static readonly string[] VaryingMethods =
        ["get_Now", "get_UtcNow", "get_Today", "GetTimestamp", "NewGuid", "CreateVersion7", nameof(GetHashCode)];

    readonly HashSet<MethodBase> _entered = [];

    /// <param name="method">A constructor, or a setter or other method that one calls on its object.</param>
    /// <param name="passed">The source of its arguments.</param>
    public ValueSource SourceIn(MethodBase method, ValueSource passed = ValueSource.Constant)
    {
        ValueSource found = default, statement = default, locals = default;
        if (!_entered.Add(method)) return found;
        foreach (var (code, number, target) in Instruction.AllOf(method))
        {
            var isOwn = target?.DeclaringType?.IsAssignableFrom(method.DeclaringType) == true;
            if (isOwn && code == OpCodes.Stfld)
            {
                if (target!.HasSameMetadataDefinitionAs(member.Field)) found = Max(found, statement);
                statement = default;
            }
            else if (isOwn && code != OpCodes.Newobj && target is MethodBase { IsStatic: false } called
                && (called is not MethodInfo { ReturnType: var result } || result == typeof(void)))
            {
                (found, statement) = (Max(found, SourceIn(called, statement)), default);
            }
            else if (Is(code, "stloc")) locals = Max(locals, statement);
            else if (Is(code, "ldloc")) statement = Max(statement, locals);
            else if (Is(code, "ldarg")) statement = Max(statement, SourceOfArgument(method, number, passed));
            else if (Varies(target, [])) statement = ValueSource.Varying;
            else if (statement == ValueSource.Computed && EndsGuard(code, target)) statement = default;
            else if (isOwn && target is FieldInfo { IsStatic: false } or MethodInfo { IsStatic: false })
                statement = Max(statement, ValueSource.Computed);
        }

        _entered.Remove(method);
        return found;
    }

    static ValueSource Max(ValueSource one, ValueSource other) => one > other ? one : other;

    static bool Is(OpCode code, string family) => code.Name!.StartsWith(family, StringComparison.Ordinal);

    // As in "if (net < 0) throw ...", or in ArgumentNullException.ThrowIfNull(name).
    static bool EndsGuard(OpCode code, MemberInfo? target) => code == OpCodes.Throw
        || (target is MethodInfo { IsStatic: true } method && method.ReturnType == typeof(void));

    static bool Varies(MemberInfo? target, HashSet<MethodBase> seen) => target switch
    {
        // The compiler caches delegates in static fields of its own classes.
        FieldInfo field => field is { IsStatic: true, IsInitOnly: false, DeclaringType.Name: not ['<', ..] },
        MethodBase { DeclaringType: { } type } when PayloadTypeClosure.IsOfFramework(type) =>
            VaryingTypes.Contains(type.Name) || VaryingMethods.Contains(target.Name),
        MethodBase method => seen.Add(method) && Instruction.AllOf(method).Any(one => Varies(one.Target, seen)),
        _ => false,
    };

    // A constructor that calls another one passes on its own parameters, which says nothing about this member.
    ValueSource SourceOfArgument(MethodBase method, int number, ValueSource passed) =>
        number == 0 ? ValueSource.Constant
        : !method.IsConstructor || passed == ValueSource.Varying ? passed
        : ContractConstructor.Fits(method.GetParameters()[number - 1], member.Name) ? ValueSource.Constant
        : ValueSource.Computed;
}
