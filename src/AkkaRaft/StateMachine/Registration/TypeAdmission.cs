using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Registers the types of a machine that starts, and refuses those that would come back changed.</summary>
internal sealed class TypeAdmission(MachineStarted machine, IPayloadCodec codec)
{
    /// <exception cref="ArgumentException">A type is refused. The message names each member and its remedy.</exception>
    public void Admit()
    {
        codec.Admit(machine.Types);
        SortedSet<string> faults = new(StringComparer.Ordinal);
        faults.UnionWith(StoredIn(machine.Types.Concat(codec.Registered))
            .SelectMany(contract => TypeFaults.Of(contract, codec.Contracts.Changes)));
        faults.UnionWith(StoredIn(machine.Rows.Select(rows => rows.Type))
            .SelectMany(contract => contract.Members).Select(WhyCopy).OfType<string>());
        if (faults.Count > 0)
            throw new ArgumentException("Some values would not come back as they were stored (docs/serializers.md):\n"
                + string.Join('\n', faults));
    }

    string? WhyCopy(ContractMember member) =>
        TableOf(member.Type) is { } table && !codec.Contracts.Changes.IsMarkedStored(member.Field)
            ? $"{MemberAdvice.NameOf(member.Field)} holds a copy of a row of \"{table}\". A change through it would "
                + "not reach that table, and the copy would go stale. If a copy is intended, mark it [Stored]. If not, "
                + $"store the row's key, and {TypeFaults.HowToLeaveOut(member)}"
            : null;

    string? TableOf(Type type) => PlainTypes.IsPlain(type)
        ? PayloadTypeClosure.PartsOf(type).Select(TableOf).FirstOrDefault(table => table is not null)
        : machine.Rows.FirstOrDefault(rows => rows.IsTracked && rows.Type.IsAssignableFrom(type)) is { } found
            && !codec.IsImmutable(type) ? found.Table : null;

    // The types whose fields are written. The registry also has those that a converter or a serializer replaces.
    List<TypeContract> StoredIn(IEnumerable<Type> roots)
    {
        List<TypeContract> found = [];
        HashSet<Type> seen = [];
        foreach (var root in roots.Where(root => !codec.IsBound(root))) Add(root);
        return found;

        void Add(Type type)
        {
            if (type.IsEnum || !seen.Add(type)) return;
            foreach (var next in Inside(type)) Add(next);
        }

        IEnumerable<Type> Inside(Type type)
        {
            if (codec.Contracts.Converters.Find(type) is { } converter) return [converter.Stored];
            if (PlainTypes.IsPlain(type)) return PayloadTypeClosure.PartsOf(type);
            var cases = codec.TypesAssignableTo(type).ToList();
            if (!cases.Contains(type)) return cases;
            var contract = codec.Contracts.Of(type);
            found.Add(contract);
            return cases.Concat(contract.Members.Select(member => member.Type));
        }
    }
}

/// <summary>The declared type of the values of a table or cell.</summary>
internal sealed record DeclaredRows(string Table, Type Type, bool IsTracked);
