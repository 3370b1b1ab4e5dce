using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Writes only those members of an object that every reading node's version of the type has.</summary>
internal sealed class CommonMembersWriter<T>(TypeContract contract, IReadOnlyList<FieldForm<T>> fields)
{
    /// <summary>Writes names and values, without the array around them.</summary>
    public void Write(JsonOutput output, ref T value, TypeShape readers)
    {
        string?[] commonNames = [.. contract.Members.Select(member => member.FormerNames.Prepend(member.Name)
            .FirstOrDefault(readers.Knows))];
        bool[] given = [.. commonNames.Select(name => name is not null)];
        foreach (var names in readers.Needs)
        {
            var index = Array.FindIndex([.. contract.Members],
                member => member.FormerNames.Prepend(member.Name).Intersect(names).Any());
            if (index < 0) throw JsonReaders.Unreadable($"\"{typeof(T)}\" has no member \"{names[0]}\" any more");
            if (!given[index]) throw UnknownToReaders(index);
        }

        if (given.Contains(false)) RequireDefaults(output, ref value, given);
        output.WriteNames(JsonEncodedText.Encode(
            string.Join(StoredMember.Separator, commonNames.Where(name => name is not null)),
            JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
        for (var index = 0; index < given.Length; index++)
        {
            if (commonNames[index] is not { } name) continue;
            var member = contract.Members[index];
            if (!readers.Takes(name, member.Type, member.Field.GetValue(value)))
                throw JsonReaders.Unreadable($"the value of \"{typeof(T)}.{member.Name}\" does not fit everywhere");
            fields[index].Write(output, ref value);
        }
    }

    // Readers use the default for a missing member, so an omitted member must have exactly that value.
    void RequireDefaults(JsonOutput output, ref T value, bool[] given)
    {
        object boxed = value!;
        T read;
        try
        {
            read = (T)contract.Make([.. contract.Members.Select(member => member.Field.GetValue(boxed))], given);
        }
        catch (SerializationException)
        {
            throw UnknownToReaders(Array.IndexOf(given, false));   // no default
        }

        for (var index = 0; index < given.Length; index++)
        {
            if (given[index]) continue;
            var (here, there) = (output.BytesOf(fields[index], ref value), output.BytesOf(fields[index], ref read));
            if (!here.AsSpan().SequenceEqual(there))
                throw UnknownToReaders(index);
        }
    }

    SerializationException UnknownToReaders(int index) =>
        JsonReaders.Unreadable($"\"{typeof(T)}.{contract.Members[index].Name}\" cannot be read everywhere");
}
