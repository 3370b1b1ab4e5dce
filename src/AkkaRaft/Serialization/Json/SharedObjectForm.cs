using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;
using AkkaRaft.Serialization.Contracts;

namespace AkkaRaft.Serialization.Json;

/// <summary>Writes an object for nodes with other versions of its type (<see cref="JsonReaders"/>).</summary>
internal sealed class SharedObjectForm<T>(TypeContract contract, IReadOnlyList<FieldForm<T>> fields)
{
    /// <summary>Writes names and values, without the array around them.</summary>
    public void Write(JsonOutput output, ref T value, TypeShape readers)
    {
        string?[] shared = [.. contract.Members.Select(member => member.FormerNames.Prepend(member.Name)
            .FirstOrDefault(readers.Knows))];
        bool[] given = [.. shared.Select(name => name is not null)];
        foreach (var names in readers.Needs)
        {
            var place = Array.FindIndex([.. contract.Members],
                member => member.FormerNames.Prepend(member.Name).Intersect(names).Any());
            if (place < 0) throw JsonReaders.Unreadable($"\"{typeof(T)}\" has no member \"{names[0]}\" any more");
            if (!given[place]) throw Unread(place);
        }

        if (given.Contains(false)) RefuseLoss(output, ref value, given);
        output.WriteNames(JsonEncodedText.Encode(
            string.Join(StoredMember.Separator, shared.Where(name => name is not null)),
            JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
        for (var place = 0; place < given.Length; place++)
        {
            if (shared[place] is not { } name) continue;
            var member = contract.Members[place];
            if (!readers.Takes(name, member.Type, member.Field.GetValue(value)))
                throw JsonReaders.Unreadable($"the value of \"{typeof(T)}.{member.Name}\" does not fit everywhere");
            fields[place].Write(output, ref value);
        }
    }

    // Readers replace a missing member by its default: the member must have that value.
    void RefuseLoss(JsonOutput output, ref T value, bool[] given)
    {
        object whole = value!;
        T read;
        try
        {
            read = (T)contract.Make([.. contract.Members.Select(member => member.Field.GetValue(whole))], given);
        }
        catch (SerializationException)
        {
            throw Unread(Array.IndexOf(given, false));   // no default
        }

        for (var place = 0; place < given.Length; place++)
        {
            if (given[place]) continue;
            var (here, there) = (output.BytesOf(fields[place], ref value), output.BytesOf(fields[place], ref read));
            if (!here.AsSpan().SequenceEqual(there))
                throw Unread(place);
        }
    }

    SerializationException Unread(int place) =>
        JsonReaders.Unreadable($"\"{typeof(T)}.{contract.Members[place].Name}\" cannot be read everywhere");
}
