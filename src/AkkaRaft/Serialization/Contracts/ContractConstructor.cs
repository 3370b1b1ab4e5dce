using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>A payload type's constructor, called to supply values for members that older data lacks.</summary>
internal sealed class ContractConstructor
{
    const int NoMember = -1;

    readonly ConstructorInfo _constructor;
    readonly ParameterInfo[] _parameters;
    readonly int[] _members;
    readonly bool[] _mayBeNull;

    ContractConstructor(ConstructorInfo constructor, int[] members)
    {
        _constructor = constructor;
        _parameters = constructor.GetParameters();
        _members = members;
        var nullability = new NullabilityInfoContext();
        _mayBeNull =
        [
            .. _parameters.Select(parameter =>
                ContractMember.CanBeNull(parameter.ParameterType)
                && nullability.Create(parameter).WriteState != NullabilityState.NotNull),
        ];
    }

    public ConstructorInfo Method => _constructor;

    public int Count => _parameters.Length;

    public bool SetsRequiredMembers => _constructor.IsDefined(typeof(SetsRequiredMembersAttribute), inherit: false);

    /// <summary>The public constructors, or all if none is public, whose parameters fit members.</summary>
    public static IReadOnlyList<ContractConstructor> Of(Type type, IReadOnlyList<ContractMember> members)
    {
        var all = type.GetConstructors(ContractMember.Own).Where(constructor => !IsCopying(constructor, type)).ToList();
        var candidates = all.Exists(constructor => constructor.IsPublic)
            ? all.Where(constructor => constructor.IsPublic) : all;
        var found = new List<ContractConstructor>();
        foreach (var constructor in candidates)
        {
            var indexes = constructor.GetParameters().Select(parameter => MemberFor(parameter, members)).ToArray();
            if (indexes.Contains(null)) continue;
            found.Add(new ContractConstructor(constructor, [.. indexes.Select(index => index!.Value)]));
        }

        return found;
    }

    /// <summary>The parameterless constructor of any visibility; null if the type has none.</summary>
    public static ContractConstructor? Parameterless(Type type) =>
        type.GetConstructor(ContractMember.Own, []) is { } constructor ? new(constructor, []) : null;

    /// <summary>Whether a parameter is named like a member: "total" like "Total" and "_total".</summary>
    public static bool Fits(ParameterInfo parameter, string member) =>
        member.AsSpan().TrimStart('_').Equals(parameter.Name, StringComparison.OrdinalIgnoreCase);

    public bool CanBeCalled(bool[] given) => Missing(given) is null;

    /// <summary>The index of a member that the constructor needs and the data lacks, or null.</summary>
    public int? Missing(bool[] given)
    {
        for (var i = 0; i < _members.Length; i++)
        {
            if (!IsGiven(i, given) && !_parameters[i].HasDefaultValue && !_mayBeNull[i]) return _members[i];
        }

        return null;
    }

    public int Stored(bool[] given) => Enumerable.Range(0, Count).Count(i => IsGiven(i, given));

    /// <summary>Counts the parameters that have neither a stored value nor a default, and so get null.</summary>
    public int Invented(bool[] given) =>
        Enumerable.Range(0, Count).Count(i => !IsGiven(i, given) && !_parameters[i].HasDefaultValue);

    public bool HasDefaultFor(int member, out object? value)
    {
        var parameter = Array.IndexOf(_members, member);
        var has = parameter >= 0 && _parameters[parameter].HasDefaultValue;
        value = has ? DefaultOf(_parameters[parameter]) : null;
        return has;
    }

    public object Call(object?[] values, bool[] given)
    {
        var arguments = new object?[Count];
        for (var i = 0; i < arguments.Length; i++)
        {
            if (IsGiven(i, given)) arguments[i] = values[_members[i]];
            else if (_parameters[i].HasDefaultValue) arguments[i] = DefaultOf(_parameters[i]);
        }

        try
        {
            return _constructor.Invoke(BindingFlags.DoNotWrapExceptions, binder: null, arguments, culture: null);
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"the data of \"{_constructor.DeclaringType}\" is older than one of its members, and the type's "
                + $"constructor refuses what is stored: {e.Message}", e);
        }
    }

    bool IsGiven(int parameter, bool[] given) => _members[parameter] != NoMember && given[_members[parameter]];

    // Reflection returns null for "default", and the underlying number for an enum's default.
    static object? DefaultOf(ParameterInfo parameter)
    {
        var type = Nullable.GetUnderlyingType(parameter.ParameterType) ?? parameter.ParameterType;
        return parameter.DefaultValue is { } value && type.IsEnum ? Enum.ToObject(type, value) : parameter.DefaultValue;
    }

    static bool IsCopying(ConstructorInfo constructor, Type type) =>
        constructor.GetParameters() is [var only] && only.ParameterType == type;

    // The index of the parameter's member; NoMember for an optional parameter without one; else null.
    static int? MemberFor(ParameterInfo parameter, IReadOnlyList<ContractMember> members)
    {
        for (var i = members.Count - 1; i >= 0; i--)
        {
            if (Fits(parameter, members[i].Name))
                return parameter.ParameterType.IsAssignableFrom(members[i].Type) ? i : null;
        }

        return parameter.HasDefaultValue ? NoMember : null;
    }
}
