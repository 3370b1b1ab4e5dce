using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// The serialized members of a type, and the rules for creating an object from another version's data.
/// </summary>
internal sealed class TypeContract
{
    readonly FrozenDictionary<string, int> _indexes;
    readonly FrozenSet<string> _removed;
    readonly FrozenSet<string> _known;
    readonly Lazy<IReadOnlyList<ContractConstructor>> _constructors;
    readonly ContractConstructor? _parameterless;
    readonly FieldInfo[] _unstored;

    public TypeContract(Type type, TypeChanges changes)
    {
        Type = type;
        Members = ContractMember.Of(type, changes);
        _indexes = Members.Select((member, index) => (member.Name, index))
            .ToFrozenDictionary(member => member.Name, member => member.index);
        _removed = changes.Removed(type).Select(removed => removed.Name).ToFrozenSet();
        _known = Members.SelectMany(member => member.FormerNames.Prepend(member.Name)).Concat(_removed).ToFrozenSet();
        _constructors = new(() => ContractConstructor.Of(type, Members));
        _parameterless = ContractConstructor.Parameterless(type);
        _unstored = [.. Type.AllFields().Except(Members.Select(member => member.Field))];
        RejectContradictions();
    }

    public Type Type { get; }

    /// <summary>The serialized fields, in the order in which they are written.</summary>
    public IReadOnlyList<ContractMember> Members { get; }

    public bool StoresAllFields => _unstored.Length == 0;

    public IReadOnlyCollection<string> Removed => _removed;

    /// <summary>Whether the type has or had a member of this name.</summary>
    public bool Knows(string storedName) => _known.Contains(storedName);

    /// <summary>Whether an object can be created from data that lacks only this member.</summary>
    public bool CanLack(int index) => Without(index).IsPossible;

    /// <summary>Like <see cref="CanLack"/>, for a shape, which must equal those in stored agreements.</summary>
    public bool CanLackInShape(int index) => WithoutForComparison(index).IsPossible;

    /// <summary>The value that a member gets if the data lacks it. Also null if no object can be created.</summary>
    public object? ValueWithout(int index) => WithoutForComparison(index).Value;

    /// <summary>The constructor that supplies the other members if only these are given; null if none does.</summary>
    public ConstructorInfo? ConstructorFor(bool[] given) => (BestFit(given) ?? _parameterless)?.Method;

    /// <summary>Creates an object from the members of any version.</summary>
    public object Make(IReadOnlyList<(string Name, object? Value)> stored)
    {
        var indexes = Match([.. stored.Select(member => member.Name)]);
        var values = new object?[Members.Count];
        var given = new bool[Members.Count];
        for (var i = 0; i < indexes.Length; i++)
        {
            if (indexes[i] < 0) continue;
            values[indexes[i]] = Converted(Members[indexes[i]], stored[i].Value);
            given[indexes[i]] = true;
        }

        return Make(values, given);
    }

    /// <summary>Creates an object from the given values, in the order of <see cref="Members"/>.</summary>
    public object Make(object?[] values, bool[] given, Action<object>? beforeMembers = null)
    {
        var isComplete = !given.AsSpan().Contains(false);
        var made = isComplete ? RuntimeHelpers.GetUninitializedObject(Type) : Constructed(values, given);
        // The constructor ran only to supply the new members. What else it did, such as raising an event, must go.
        if (!isComplete && !LegacyReading.KeepsUnstoredFields)
        {
            foreach (var field in _unstored) field.SetValue(made, null);
        }

        beforeMembers?.Invoke(made);
        for (var i = 0; i < values.Length; i++)
        {
            if (given[i]) Members[i].Field.SetValue(made, values[i]);
        }

        return made;
    }

    /// <summary>Copies all fields, also those that are not stored, and returns the target.</summary>
    public object Copy(object source, object target)
    {
        foreach (var field in Type.AllFields()) field.SetValue(target, field.GetValue(source));
        return target;
    }

    /// <summary>For each stored name, its index in <see cref="Members"/>, or -1 if it is ignored.</summary>
    public int[] Match(IReadOnlyList<string> stored)
    {
        var positions = new Dictionary<string, int>(stored.Count);
        for (var i = 0; i < stored.Count; i++)
        {
            if (!positions.TryAdd(stored[i], i))
                throw new SerializationException($"an object of type \"{Type}\" has the member \"{stored[i]}\" twice");
        }

        var indexes = new int[stored.Count];
        Array.Fill(indexes, -1);
        var isOfThisVersion = stored.Count == Members.Count
            && Members.All(member => positions.ContainsKey(member.Name));
        var absent = new List<ContractMember>();
        var byName = new List<int>();
        for (var index = 0; index < Members.Count; index++)
        {
            var position = isOfThisVersion ? null : UnderFormerName(Members[index], positions);
            if (position is null) byName.Add(index);
            else indexes[position.Value] = index;
        }

        foreach (var index in byName)
        {
            var isStored = positions.TryGetValue(Members[index].Name, out var position) && indexes[position] < 0;
            if (isStored) indexes[position] = index;
            else absent.Add(Members[index]);
        }

        MatchOtherSpellings(stored, indexes, absent);
        RejectUndeclaredRenames(stored, indexes, absent);
        return indexes;
    }

    (bool IsPossible, object? Value) WithoutForComparison(int index)
    {
        using var rules = LegacyReading.ForComparison();
        return Without(index);
    }

    [SuppressMessage("Design", "CA1031", Justification = "A constructor of the user's may throw anything.")]
    (bool IsPossible, object? Value) Without(int index)
    {
        var given = new bool[Members.Count];
        Array.Fill(given, true);
        given[index] = false;

        // A constructor may reject null, or the sample values.
        foreach (var usesSamples in (ReadOnlySpan<bool>)[false, true])
        {
            try
            {
                object?[] values = [.. Members.Select(member => usesSamples ? SampleValues.Of(member.Type) : null)];
                return (true, Members[index].Field.GetValue(Make(values, given)));
            }
            catch (Exception)
            {
                // Try again with sample values, and finally look for a parameter's default.
            }
        }

        foreach (var constructor in _constructors.Value.Where(constructor => constructor.CanBeCalled(given)))
        {
            if (constructor.HasDefaultFor(index, out var value)) return (true, value);
        }

        return (false, null);
    }

    // Another member may now have the former name. It then means this member only if the data lacks the current name.
    int? UnderFormerName(ContractMember member, Dictionary<string, int> positions)
    {
        int? found = null;
        foreach (var former in member.FormerNames)
        {
            if (!positions.TryGetValue(former, out var position)) continue;
            if (_indexes.ContainsKey(former) && positions.ContainsKey(member.Name)) continue;
            if (found is not null)
            {
                throw new SerializationException(
                    $"the data has two former names of \"{Type}.{member.Name}\", \"{former}\" among them. Remove one "
                    + "[Formerly]");
            }

            found = position;
        }

        return found;
    }

    // A property that gets a backing field is stored as _name instead of Name, although its author has renamed nothing.
    // This applies only to data that would be rejected otherwise, so no readable row changes its meaning.
    void MatchOtherSpellings(IReadOnlyList<string> stored, int[] indexes, List<ContractMember> absent)
    {
        for (var i = 0; i < indexes.Length && absent.Count > 0; i++)
        {
            if (indexes[i] >= 0 || Knows(stored[i])) continue;
            var name = stored[i];
            if (absent.FindAll(member => AreSpellings(member.Name, name)) is not [var same]
                || stored.Count(other => !Knows(other) && AreSpellings(other, name)) > 1) continue;
            indexes[i] = _indexes[same.Name];
            absent.Remove(same);
        }

        static bool AreSpellings(string one, string other) =>
            one.AsSpan().TrimStart('_').Equals(other.AsSpan().TrimStart('_'), StringComparison.OrdinalIgnoreCase);
    }

    void RejectUndeclaredRenames(IReadOnlyList<string> stored, int[] indexes, List<ContractMember> absent)
    {
        for (var i = 0; i < indexes.Length; i++)
        {
            if (indexes[i] >= 0 || _removed.Contains(stored[i])) continue;
            if (absent.Count == 0 && !_indexes.ContainsKey(stored[i])) continue;
            var now = absent.Count == 0 ? stored[i] : string.Join("\" or \"", absent.Select(member => member.Name));
            throw new SerializationException(
                $"the data of \"{Type}\" has the member \"{stored[i]}\", which the type no longer has, and lacks "
                + $"\"{now}\": it may be renamed. If it is, write [Formerly(\"{stored[i]}\")] before its new name; if "
                + $"it is gone, write [Removed(\"{stored[i]}\")] before the type");
        }
    }

    // A constructor that fits the stored members comes first, because it may derive a new member from them.
    ContractConstructor? BestFit(bool[] given) => _constructors.Value
        .Where(candidate => candidate.CanBeCalled(given))
        .OrderByDescending(candidate => candidate.Stored(given))
        .ThenBy(candidate => candidate.Invented(given))
        .ThenBy(candidate => candidate.Count)
        .FirstOrDefault();

    object Constructed(object?[] values, bool[] given)
    {
        var constructor = BestFit(given);
        var fallback = LegacyReading.HasNoFallbacks ? null : _parameterless;
        try
        {
            return ConstructedBy(constructor ?? fallback, values, given);
        }
        catch (SerializationException refusal) when (constructor is { Count: > 0 } && fallback is not null
            && refusal.InnerException is not OutOfMemoryException)
        {
            return ConstructedBy(fallback, values, given);
        }
    }

    object ConstructedBy(ContractConstructor? constructor, object?[] values, bool[] given)
    {
        if (constructor is null && _constructors.Value.MaxBy(candidate => candidate.Stored(given)) is { } nearest)
            throw MissingValue(Members[nearest.Missing(given)!.Value]);
        var made = constructor?.Call(values, given);
        if (_constructors.Value.Count == 0 && Type.IsValueType) made ??= RuntimeHelpers.GetUninitializedObject(Type);
        for (var i = 0; i < given.Length; i++)
        {
            if (given[i]) continue;
            var member = Members[i];
            var isMissing = made is null
                || (!member.MayBeNull && ContractMember.CanBeNull(member.Type) && member.Field.GetValue(made) is null)
                || (member.IsRequired && !member.MayBeNull && constructor?.SetsRequiredMembers != true);
            if (isMissing) throw MissingValue(member);
        }

        return made!;
    }

    public SerializationException MissingValue(ContractMember member) => new(
        $"the data of \"{Type}\" is older than its member \"{member.Name}\", and nothing says what that should be. "
        + "Give its parameter a default value, make it nullable, or add a constructor without it");

    object? Converted(ContractMember member, object? value)
    {
        if (ValueConversion.TryConvert(value, member.Type, out var converted)) return converted;
        var what = value is null ? "no value" : $"a \"{value.GetType()}\"";
        throw new SerializationException(
            $"the data has {what} for \"{Type}.{member.Name}\", which is a \"{member.Type}\" now, and cannot become "
            + "one without loss");
    }

    void RejectContradictions()
    {
        if (Members.FirstOrDefault(member => _removed.Contains(member.Name)) is { } reused)
        {
            throw new ArgumentException(
                $"\"{Type}\" has the member \"{reused.Name}\", and says that a member of this name was removed: its "
                + "data does not show which of them it means. Give the new one a name that the type never had, or "
                + $"delete [Removed(\"{reused.Name}\")] if it is the old one.");
        }

        var claimed = new Dictionary<string, ContractMember>();
        foreach (var member in Members)
        {
            foreach (var former in member.FormerNames)
            {
                if (!claimed.TryAdd(former, member))
                {
                    throw new ArgumentException(
                        $"\"{Type}\" says of its members \"{claimed[former].Name}\" and \"{member.Name}\" that both "
                        + $"were formerly \"{former}\". Remove one.");
                }
            }
        }

        foreach (var member in Members)
        {
            var next = member.Name;
            for (var steps = 0; steps < Members.Count && claimed.TryGetValue(next, out var successor); steps++)
            {
                next = successor.Name;
                if (next != member.Name) continue;
                throw new ArgumentException(
                    $"\"{Type}\" has members that took each other's names, \"{member.Name}\" among them: its data "
                    + "does not show which version it is of. Give one of them a name that the type never had.");
            }
        }
    }
}
