using System.Collections.Frozen;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization.Contracts;

/// <summary>The members of a type, and how to make an object from another version's data.</summary>
internal sealed class TypeContract
{
    readonly FrozenDictionary<string, int> _places;
    readonly FrozenSet<string> _removed;
    readonly FrozenSet<string> _known;
    readonly Lazy<IReadOnlyList<ContractConstructor>> _constructors;
    readonly Lazy<IReadOnlyList<string>> _warnings;

    public TypeContract(Type type, TypeChanges changes)
    {
        Type = type;
        Members = ContractMember.Of(type, changes);
        _places = Members.Select((member, place) => (member.Name, place))
            .ToFrozenDictionary(member => member.Name, member => member.place);
        _removed = changes.Removed(type).Select(removed => removed.Name).ToFrozenSet();
        _known = Members.SelectMany(member => member.FormerNames.Prepend(member.Name)).Concat(_removed).ToFrozenSet();
        _constructors = new(() => ContractConstructor.Of(type, Members));
        _warnings = new(() => [.. TypeWarnings.Of(this)]);
        RefuseContradictions();
    }

    public Type Type { get; }

    /// <summary>In the order of writing.</summary>
    public IReadOnlyList<ContractMember> Members { get; }

    public IReadOnlyCollection<string> Removed => _removed;

    public IReadOnlyList<string> Warnings => _warnings.Value;

    /// <summary>Whether the type has or had a member of this name.</summary>
    public bool Knows(string storedName) => _known.Contains(storedName);

    /// <summary>Whether data that lacks only this member still makes an object.</summary>
    public bool CanLack(int place) => Without(place).IsPossible;

    /// <summary>The value of a member that the data lacks; null also if no object can be made.</summary>
    public object? ValueWithout(int place) => Without(place).Value;

    /// <summary>Makes an object from the members of any version.</summary>
    public object Make(IReadOnlyList<(string Name, object? Value)> stored)
    {
        var places = Match([.. stored.Select(member => member.Name)]);
        var values = new object?[Members.Count];
        var given = new bool[Members.Count];
        for (var i = 0; i < places.Length; i++)
        {
            if (places[i] < 0) continue;
            values[places[i]] = Converted(Members[places[i]], stored[i].Value);
            given[places[i]] = true;
        }

        return Make(values, given);
    }

    /// <summary>The values have the order and the types of <see cref="Members"/>.</summary>
    public object Make(object?[] values, bool[] given, Action<object>? beforeMembers = null)
    {
        var isComplete = !given.AsSpan().Contains(false);
        var made = isComplete ? RuntimeHelpers.GetUninitializedObject(Type) : Constructed(values, given);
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
        for (var owner = Type; owner is not null; owner = owner.BaseType)
        {
            foreach (var field in owner.GetFields(ContractMember.Own)) field.SetValue(target, field.GetValue(source));
        }

        return target;
    }

    /// <summary>The places of stored names in <see cref="Members"/>; -1 for ignored ones.</summary>
    public int[] Match(IReadOnlyList<string> stored)
    {
        var positions = new Dictionary<string, int>(stored.Count);
        for (var i = 0; i < stored.Count; i++)
        {
            if (!positions.TryAdd(stored[i], i))
                throw new SerializationException($"an object of type \"{Type}\" has the member \"{stored[i]}\" twice");
        }

        var places = new int[stored.Count];
        Array.Fill(places, -1);
        var isOfThisVersion = stored.Count == Members.Count
            && Members.All(member => positions.ContainsKey(member.Name));
        var absent = new List<ContractMember>();
        var byName = new List<int>();
        for (var place = 0; place < Members.Count; place++)
        {
            var position = isOfThisVersion ? null : UnderFormerName(Members[place], positions);
            if (position is null) byName.Add(place);
            else places[position.Value] = place;
        }

        foreach (var place in byName)
        {
            var isThere = positions.TryGetValue(Members[place].Name, out var position) && places[position] < 0;
            if (isThere) places[position] = place;
            else absent.Add(Members[place]);
        }

        RefuseWhatMayBeRenamed(stored, places, absent);
        return places;
    }

    [SuppressMessage("Design", "CA1031", Justification = "A constructor of the user's may throw anything.")]
    (bool IsPossible, object? Value) Without(int place)
    {
        var given = new bool[Members.Count];
        Array.Fill(given, true);
        given[place] = false;

        // A constructor may reject null, or the sample values.
        foreach (var something in (ReadOnlySpan<bool>)[false, true])
        {
            try
            {
                object?[] values = [.. Members.Select(member => something ? SampleValues.Of(member.Type) : null)];
                return (true, Members[place].Field.GetValue(Make(values, given)));
            }
            catch (Exception)
            {
                // Try the next way.
            }
        }

        foreach (var constructor in _constructors.Value.Where(constructor => constructor.CanBeCalled(given)))
        {
            if (constructor.HasDefaultFor(place, out var value)) return (true, value);
        }

        return (false, null);
    }

    // Another member may have this name now: then it is a former one only if the data lacks the member itself.
    int? UnderFormerName(ContractMember member, Dictionary<string, int> positions)
    {
        int? found = null;
        foreach (var former in member.FormerNames)
        {
            if (!positions.TryGetValue(former, out var position)) continue;
            if (_places.ContainsKey(former) && positions.ContainsKey(member.Name)) continue;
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

    void RefuseWhatMayBeRenamed(IReadOnlyList<string> stored, int[] places, List<ContractMember> absent)
    {
        for (var i = 0; i < places.Length; i++)
        {
            if (places[i] >= 0 || _removed.Contains(stored[i])) continue;
            if (absent.Count == 0 && !_places.ContainsKey(stored[i])) continue;
            var now = absent.Count == 0 ? stored[i] : string.Join("\" or \"", absent.Select(member => member.Name));
            throw new SerializationException(
                $"the data of \"{Type}\" has the member \"{stored[i]}\", which the type no longer has, and lacks "
                + $"\"{now}\": it may be renamed. If it is, write [Formerly(\"{stored[i]}\")] before its new name; if "
                + $"it is gone, write [Removed(\"{stored[i]}\")] before the type");
        }
    }

    object Constructed(object?[] values, bool[] given)
    {
        var constructor = _constructors.Value
            .Where(candidate => candidate.CanBeCalled(given))
            .OrderByDescending(candidate => candidate.Stored(given))
            .ThenBy(candidate => candidate.Invented(given))
            .ThenBy(candidate => candidate.Count)
            .FirstOrDefault();
        if (constructor is null && _constructors.Value.MaxBy(candidate => candidate.Stored(given)) is { } nearest)
            throw NotSaid(Members[nearest.Missing(given)!.Value]);
        var made = constructor?.Call(values, given);
        if (_constructors.Value.Count == 0 && Type.IsValueType) made = RuntimeHelpers.GetUninitializedObject(Type);
        for (var i = 0; i < given.Length; i++)
        {
            if (given[i]) continue;
            var member = Members[i];
            var isMissed = made is null
                || (!member.MayBeNull && ContractMember.CanBeNull(member.Type) && member.Field.GetValue(made) is null)
                || (member.IsRequired && !member.MayBeNull && !constructor!.SetsRequiredMembers);
            if (isMissed) throw NotSaid(member);
        }

        return made!;
    }

    SerializationException NotSaid(ContractMember member) => new(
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

    void RefuseContradictions()
    {
        if (Members.FirstOrDefault(member => _removed.Contains(member.Name)) is { } back)
        {
            throw new ArgumentException(
                $"\"{Type}\" has the member \"{back.Name}\", and says that a member of this name was removed: its data "
                + "does not show which of them it means. Give the new one a name that the type never had, or delete "
                + $"[Removed(\"{back.Name}\")] if it is the old one.");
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
