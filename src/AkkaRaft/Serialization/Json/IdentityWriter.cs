using System.Runtime.InteropServices;

namespace AkkaRaft.Serialization;

/// <summary>Writes an object that is reachable twice only once: {"graph":[{"@":0},{"@":0}],"shared":[...]}.</summary>
/// <remarks>
/// This takes two passes. The first finds such objects. If there are none, its bytes are the result. Shared objects are
/// written in a table, not at their first reference, because a later version of the types may skip that member.
/// </remarks>
internal sealed class IdentityWriter(Mutability mutability)
{
    const int SeenOnce = -2;
    const int SeenTwice = -1;

    // SeenOnce, SeenTwice or, in the second pass, the object's index in the table.
    readonly Dictionary<object, int> _objects = new(ReferenceEqualityComparer.Instance);

    // The JSON of each shared object; null while it is being written.
    readonly List<byte[]?> _table = [];

    public bool HasShared { get; private set; }

    public bool HasCycle { get; private set; }

    public bool IsSecondPass { get; private set; }

    /// <summary>The second pass: writes the root, and then the table of shared objects.</summary>
    public void WriteGraph(JsonOutput output, JsonForm form, object root)
    {
        IsSecondPass = true;
        output.Extend(root.GetType());
        output.Writer.WriteStartObject();
        output.Writer.WritePropertyName(IdentityReader.Graph);
        Write(output, form, root);
        output.Writer.WriteStartArray(IdentityReader.Shared);
        foreach (var shared in _table) output.Writer.WriteRawValue(shared, skipInputValidation: true);
        output.Writer.WriteEndArray();
        output.Writer.WriteEndObject();
    }

    public void Write(JsonOutput output, JsonForm form, object value)
    {
        if (!IsShared(value)) form.WriteObject(output, value);
        else if (IsSecondPass) WriteReference(output, form, value);
        else output.Writer.WriteNullValue();
    }

    /// <summary>Whether the object is reachable twice. In the first pass each call counts as a reference.</summary>
    public bool IsShared(object value)
    {
        if (!mutability.HasIdentity(value)) return false;
        if (IsSecondPass) return _objects.GetValueOrDefault(value, SeenOnce) != SeenOnce;
        ref var seen = ref CollectionsMarshal.GetValueRefOrAddDefault(_objects, value, out var isKnown);
        seen = isKnown ? SeenTwice : SeenOnce;
        HasShared |= isKnown;
        return isKnown;
    }

    void WriteReference(JsonOutput output, JsonForm form, object value)
    {
        var index = _objects[value];
        if (index == SeenTwice)
        {
            _objects[value] = index = _table.Count;
            _table.Add(null);
            _table[index] = output.WriteSeparately(
                (form, value), static (apart, written) => written.form.WriteObject(apart, written.value));
        }

        HasCycle |= _table[index] is null;
        output.Writer.WriteStartObject();
        output.Writer.WriteNumber(IdentityReader.Reference, index);
        output.Writer.WriteEndObject();
    }
}
