using System.Collections.Concurrent;
using System.Collections.Frozen;
using System.Reflection;
using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Writes an enum by name, so that members can be inserted. A value without a name is written as a number.
/// </summary>
/// <remarks>Flags are "Read,Write". A renamed member is "Gray|Grey", for older nodes.</remarks>
internal sealed class EnumForm<T> : JsonForm<T> where T : struct, Enum
{
    // Limits the cache, because flags have many combinations.
    const int MaxCached = 1000;
    const char Separator = ',';
    const char Former = '|';

    readonly bool _isFlags = typeof(T).IsDefined(typeof(FlagsAttribute), inherit: false);

    // True for flags without a member for 0. Older formats write that value as an empty string, which readers reject
    // except in a snapshot.
    readonly bool _hasUnnamedZero;
    readonly JsonForm _number;
    readonly Type _numberType = Enum.GetUnderlyingType(typeof(T));
    readonly (string Name, T Value, ulong Bits)[] _members;
    readonly (byte[] Json, T Value)[] _quoted;
    readonly FrozenDictionary<string, T> _values;
    readonly Dictionary<string, string> _formerNames = [];
    readonly ConcurrentDictionary<T, JsonEncodedText?> _names = new();

    public EnumForm(TypeChanges changes, JsonForm number)
    {
        _number = number;
        var fields = typeof(T).GetFields(BindingFlags.Public | BindingFlags.Static);
        _members = [.. fields.Select(field => (field.Name, (T)field.GetValue(null)!, Bits((T)field.GetValue(null)!)))];
        var values = _members.ToDictionary(member => member.Name, member => member.Value);
        foreach (var field in fields)
        {
            foreach (var former in changes.FormerNames(field, field.Name).Select(former => former.Name))
            {
                if (values.TryAdd(former, (T)field.GetValue(null)!))
                    _formerNames[field.Name] = $"{_formerNames.GetValueOrDefault(field.Name)}{Former}{former}";
                else if (former != field.Name)
                    throw new ArgumentException($"Two members of \"{typeof(T)}\" are or were called \"{former}\".");
            }
        }

        _values = values.ToFrozenDictionary();
        _hasUnnamedZero = NameOf(default) is "";
        _quoted = [.. _members.Select(one => (Encoding.UTF8.GetBytes($"\"{EncodedTextOf(one.Value)}\""), one.Value))];
    }

    public override void Write(JsonOutput output, T value)
    {
        if (_hasUnnamedZero && EqualityComparer<T>.Default.Equals(value, default) && output.WritesZeroFlagsAsNumber)
        {
            output.Writer.WriteNumberValue(0);
            return;
        }

        if (output.Readers?.ShapeOf(typeof(T), output.Types.Contracts) is { } readers && NameOf(value) is { } names)
        {
            output.Writer.WriteStringValue(string.Join(Separator,
                names.Split(Separator).Select(name => NameFor(readers, name))));
            return;
        }

        if (EncodedTextOf(value) is { } known) output.Writer.WriteStringValue(known);
        else _number.WriteObject(output, Convert.ChangeType(value, _numberType, null));
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        input.MayBeConverted |= reader.TokenType == JsonTokenType.Number;
        if (reader.TokenType == JsonTokenType.Number)
        {
            var numbered = (T)Enum.ToObject(typeof(T), _number.ReadObject(ref reader, input)!);
            // An enum without members is a strongly typed number.
            return input.Edited is not { } edited || _members.Length == 0 || NameOf(numbered) is not null
                || edited.Numbers.Has(numbered.ToString("D"))
                ? numbered
                : throw NotAMember($"with the number {numbered}");
        }

        if (reader.TokenType != JsonTokenType.String) throw new TypeMismatchException(ref reader, typeof(T));
        var text = reader.GetString()!;
        if (_isFlags && text.Length == 0 && (input.IsState || input.IsShownForm)) return default;
        if (input.IsShownForm) text = FromPerson(text);
        var value = Parse(text);
        if (TextOf(value) != text) input.IsOfOtherVersion = true;
        return value;
    }

    public override bool TryWrite(ref DirectWriter writer, T value) =>
        EncodedTextOf(value) is { EncodedUtf8Bytes: { IsEmpty: false } text } && writer.PutQuoted(text);

    public override bool TryRead(ref DirectReader reader, out T value)
    {
        foreach (var member in _quoted)
        {
            value = member.Value;
            if (reader.TakeAll(member.Json)) return true;
        }

        value = default;
        return _isFlags && DirectTexts.TryRead(ref reader, out var text) && TextOf(value = Parse(text)) == text;
    }

    JsonEncodedText? EncodedTextOf(T value)
    {
        if (_names.TryGetValue(value, out var name)) return name;
        name = TextOf(value) is { } text
            ? JsonEncodedText.Encode(text, JavaScriptEncoder.UnsafeRelaxedJsonEscaping) : null;
        if (_names.Count < MaxCached) _names.TryAdd(value, name);
        return name;
    }

    T Parse(string text)
    {
        if (_values.TryGetValue(text, out var value)) return value;
        ulong bits = 0;
        foreach (var name in _isFlags ? text.Split(Separator) : [text]) bits |= Bits(MemberNamed(name));
        return (T)Enum.ToObject(typeof(T), bits);
    }

    // A person may write flags as C# does. But a bar separates the names of one member, of which only one would count.
    string FromPerson(string text)
    {
        text = string.Join(Separator, text.Replace(" ", "", StringComparison.Ordinal).Split(Separator).Select(Spelled));
        return Array.TrueForAll(text.Split(Separator), names => names.Split(Former).Where(_values.ContainsKey)
            .DistinctBy(name => _values[name]).Count() <= 1)
            ? text
            : throw new SerializationException($"\"{text}\" joins different members of \"{typeof(T)}\" with a bar. "
                + "Separate flags with commas");
    }

    string Spelled(string names) => names.Split(Former).Any(_values.ContainsKey) ? names
        : _values.Keys.Where(name => name.Equals(names, StringComparison.OrdinalIgnoreCase)).ToList() is [var only]
            ? only
            : throw NotAMember($"\"{names}\"");

    SerializationException NotAMember(string typed) => new($"the enum \"{typeof(T)}\" has no member {typed}. Its "
        + $"members are {string.Join(", ", _members.Select(member => member.Name))}");

    T MemberNamed(string names)
    {
        foreach (var name in names.Split(Former))
        {
            if (_values.TryGetValue(name, out var value)) return value;
        }

        throw Unknown(names.Split(Former)[0]);
    }

    string? TextOf(T value) => NameOf(value) is not { } names || _formerNames.Count == 0 ? NameOf(value)
        : string.Join(Separator, names.Split(Separator).Select(name => name + _formerNames.GetValueOrDefault(name)));

    string? NameOf(T value)
    {
        var bits = Bits(value);
        foreach (var member in _members)
        {
            if (member.Bits == bits) return member.Name;
        }

        if (!_isFlags) return null;
        var names = new List<string>();
        var rest = bits;
        foreach (var member in _members.OrderByDescending(member => member.Bits))
        {
            if (member.Bits == 0 || (rest & member.Bits) != member.Bits) continue;
            names.Add(member.Name);
            rest &= ~member.Bits;
        }

        return rest == 0 ? string.Join(Separator, names) : null;
    }

    string NameFor(TypeShape readers, string name) =>
        _values.Where(known => known.Value.Equals(_values[name])).Select(known => known.Key).Prepend(name)
        .FirstOrDefault(readers.Knows)
        ?? throw JsonReaders.Unreadable($"\"{typeof(T)}.{name}\" cannot be read everywhere");

    static SerializationException Unknown(string name) => new(
        $"the enum \"{typeof(T)}\" has no member \"{name}\". If it was renamed, write [Formerly(\"{name}\")] before "
        + "its new name");

    static ulong Bits(T value) => Type.GetTypeCode(typeof(T)) switch
    {
        TypeCode.Byte or TypeCode.UInt16 or TypeCode.UInt32 or TypeCode.UInt64 => Convert.ToUInt64(value, null),
        _ => unchecked((ulong)Convert.ToInt64(value, null)),
    };
}
