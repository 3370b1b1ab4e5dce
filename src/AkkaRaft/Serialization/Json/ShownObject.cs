using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Reads the members of an object from an operator's JSON, as <c>state</c> or <c>sql</c> prints it.</summary>
/// <remarks>
/// A person may have written it, so the rules for other versions do not apply: they would ignore a misspelled member,
/// and give the intended one its default.
/// </remarks>
internal sealed class ShownObject<T>(TypeContract contract, FieldForm<T>[] fields, SerializationCallbacks? callbacks)
{
    readonly string[] _names = [.. contract.Members.Select(member => member.Name)];
    readonly byte[][] _utf8Names = [.. contract.Members.Select(member => Encoding.UTF8.GetBytes(member.Name))];

    public T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        var (edited, isRow) = (input.Edited!, reader.CurrentDepth == 0);
        var (values, given) = (new object?[_names.Length], new bool[_names.Length]);
        var outer = edited.Numbers.Member;
        Dictionary<string, JsonElement>? unknown = null;
        if (reader.TokenType == JsonTokenType.StartObject) unknown = ReadMembers(ref reader, input, values, given);
        // sql prints a strongly typed id as its only member.
        else if (_names.Length == 1 && !isRow) (values[0], given[0]) = (fields[0].ReadValue(ref reader, input), true);
        else throw new TypeMismatchException(ref reader, typeof(T));
        edited.Numbers.Member = outer;

        if (given.Contains(false)) Complete(values, given, isRow ? edited.Patched : null);
        var made = (T)contract.Make(values, given, callbacks?.Deserializing);
        if (unknown is not null) edited.Carry(made!, unknown);
        return SerializationCallbacks.Run(callbacks?.Deserialized, made);
    }

    /// <returns>The members that only the stored row has; null if there are none.</returns>
    Dictionary<string, JsonElement>? ReadMembers(ref Utf8JsonReader reader, JsonInput input, object?[] values,
        bool[] given)
    {
        input.Enter();
        Dictionary<string, JsonElement>? unknown = null;
        for (var next = 0; reader.Read() && reader.TokenType == JsonTokenType.PropertyName;)
        {
            // Printed JSON has the members in their order.
            var isNext = next < _names.Length && reader.ValueTextEquals(_utf8Names[next]);
            var name = isNext ? _names[next] : reader.GetString()!;
            var index = isNext ? next : IndexOf(name, input.Edited!);
            reader.Read();
            if (index >= 0)
            {
                if (given[index]) throw new SerializationException($"the member \"{name}\" is there twice");
                (values[index], given[index], next) = (ReadMember(ref reader, input, index, name), true, index + 1);
            }
            else if (input.Edited!.Has(typeof(T), name))
            {
                (unknown ??= [])[name] = JsonElement.ParseValue(ref reader);
            }
            else if (!IsOwnTypeName(name, ref reader))
            {
                throw new SerializationException(
                    $"{typeof(T)} has no member \"{name}\". Its members are {string.Join(", ", _names)}");
            }
        }

        input.Leave();
        return unknown;
    }

    static bool IsOwnTypeName(string member, ref Utf8JsonReader reader) => member == ShownTypes.Member
        && reader.TokenType == JsonTokenType.String && ShownTypes.Named(reader.GetString()!, [typeof(T)]).Count > 0;

    int IndexOf(string name, EditedMembers edited)
    {
        // An old row is shown with the names that it was stored with.
        var index = Array.IndexOf(_names, name) is >= 0 and var current ? current
            : contract.Members.ToList().FindIndex(member => member.FormerNames.Contains(name));
        if (index >= 0 || edited.Has(typeof(T), name)) return index;
        return Array.FindAll(_names, one => one.Equals(name, StringComparison.OrdinalIgnoreCase)) is [var only]
            ? Array.IndexOf(_names, only)
            : -1;
    }

    object? ReadMember(ref Utf8JsonReader reader, JsonInput input, int index, string name)
    {
        input.Edited!.Numbers.Member = _names[index];
        object? value;
        try
        {
            value = fields[index].ReadValue(ref reader, input);
        }
        catch (TypeMismatchException wrong)
        {
            throw new SerializationException($"in the member \"{name}\", {wrong.Message}. Write a number without "
                + "quotes, a date as \"2030-01-31\", and a time with its offset, as \"2030-01-31T08:00:00Z\"");
        }

        return value is not null || contract.Members[index].MayBeNull ? value
            : throw new SerializationException($"the member \"{name}\" of {typeof(T)} is not nullable");
    }

    // Only a patch may leave members out. They keep their objects, so nothing is lost on the way through JSON.
    void Complete(object?[] values, bool[] given, object? patched)
    {
        var missing = Enumerable.Range(0, given.Length).Where(index => !given[index]).ToList();
        if (patched?.GetType() != typeof(T))
            throw new SerializationException($"it lacks these members of {typeof(T)}: "
                + $"{string.Join(", ", missing.Select(index => _names[index]))}. Give all members");
        foreach (var index in missing)
            (values[index], given[index]) = (contract.Members[index].Field.GetValue(patched), true);
    }
}
