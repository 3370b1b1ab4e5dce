using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// The JSON of an object: the names of its members, then their values, as in [["Article,Pieces"],"bolt",3].
/// </summary>
/// <remarks>The names come first because they identify the version of the type.</remarks>
internal sealed class ObjectForm<T>(TypeContract contract, JsonForms forms) : JsonForm<T>
{
    // Limits the cache, because corrupt bytes may contain any names.
    const int MaxCachedVersions = 100;

    readonly JsonEncodedText _names = JsonEncodedText.Encode(
        StoredMember.NamesOf(contract, forms), JavaScriptEncoder.UnsafeRelaxedJsonEscaping);

    readonly ConcurrentDictionary<string, OtherVersion> _otherVersions = new();

    readonly SerializationCallbacks? _callbacks = SerializationCallbacks.Of(typeof(T));

    // Lazy, because a type may have members of its own type.
    FieldForm<T>[]? _fields;

    FieldForm<T>[]? _byName;

    CommonMembersWriter<T>? _commonMembers;

    string? _ownNames;

    FieldForm<T>[] Fields => _fields ??= [.. contract.Members.Select(member => FieldForm<T>.Of(member.Field, forms))];

    // Versions of a type that differ only in the order of their members have the same contract.
    FieldForm<T>[] ByName => _byName ??= [.. Fields.Index()
        .OrderBy(one => contract.Members[one.Index].Name, StringComparer.Ordinal).Select(one => one.Item)];

    DirectMembers<T> Direct => field ??= new DirectMembers<T>(
        Encoding.UTF8.GetBytes($"[[\"{_names}\"]{(Fields.Length > 0 ? "," : "")}"), Fields);

    ShownObject<T> Shown => field ??= new ShownObject<T>(contract, Fields, _callbacks);

    public override bool TryWrite(ref DirectWriter writer, T value) =>
        _callbacks is null && Direct.TryWrite(ref writer, value);

    public override bool TryRead(ref DirectReader reader, out T value) =>
        _callbacks is null ? Direct.TryRead(ref reader, out value) : base.TryRead(ref reader, out value);

    public override void Write(JsonOutput output, T value)
    {
        if (_callbacks is null || !output.CanExtend)
        {
            WriteMembers(output, value);
            return;
        }

        output.Extend(typeof(T));
        value = SerializationCallbacks.Run(_callbacks.Serializing, value);
        WriteMembers(output, value);
        SerializationCallbacks.Run(_callbacks.Serialized, value);
    }

    void WriteMembers(JsonOutput output, T value)
    {
        output.Enter();
        output.Writer.WriteStartArray();
        if (output.IsCanonical)
        {
            foreach (var field in ByName) field.Write(output, ref value);
        }
        else if (output.Readers is { } readers)
        {
            _commonMembers ??= new CommonMembersWriter<T>(contract, Fields);
            _commonMembers.Write(output, ref value, readers.ShapeOf(typeof(T), output.Types.Contracts));
        }
        else if (!typeof(T).IsValueType && output.ExtraOf?.Invoke(value!) is { } extra)
        {
            WriteWith(extra, output, value);
        }
        else
        {
            output.WriteNames(_names);
            foreach (var field in Fields) field.Write(output, ref value);
        }

        output.Writer.WriteEndArray();
        output.Leave();
    }

    void WriteWith(ExtraMembers extra, JsonOutput output, T value)
    {
        if (extra.IsExtended) output.Extend(typeof(T));
        _ownNames ??= Fields.Length == 0 ? "" : StoredMember.NamesOf(contract, forms) + StoredMember.Separator;
        output.WriteNames(
            JsonEncodedText.Encode(_ownNames + extra.Names, JavaScriptEncoder.UnsafeRelaxedJsonEscaping));
        foreach (var field in Fields) field.Write(output, ref value);
        output.Writer.WriteRawValue(extra.Values, skipInputValidation: true);
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (input.IsShownForm) return Shown.Read(ref reader, input);
        // This struct was a class in the version that wrote it.
        if (input.IsAtReference(ref reader)) return (T)input.ReadExact(ref reader, this, typeof(T))!;
        if (reader.TokenType != JsonTokenType.StartArray || !reader.Read()
            || reader.TokenType != JsonTokenType.StartArray
            || !reader.Read() || reader.TokenType != JsonTokenType.String)
            throw new TypeMismatchException(ref reader, typeof(T));
        input.Enter();
        var others = reader.ValueSpan.SequenceEqual(_names.EncodedUtf8Bytes) ? null : reader.GetString();
        if (!reader.Read() || reader.TokenType != JsonTokenType.EndArray)
            throw new TypeMismatchException(ref reader, typeof(T));
        ExtraMembers? extra = null;
        var value = others is null
            ? ReadThisVersion(ref reader, input)
            : ReadOther(ref reader, input, others, ref extra);
        input.Objects?.Add(new DecodedObject(value!, extra));
        if (reader.TokenType != JsonTokenType.EndArray) throw new TypeMismatchException(ref reader, typeof(T));
        input.Leave();
        return SerializationCallbacks.Run(CallbacksFor(input)?.Deserialized, value);
    }

    SerializationCallbacks? CallbacksFor(JsonInput input) => input.RunsCallbacks ? _callbacks : null;

    T ReadThisVersion(ref Utf8JsonReader reader, JsonInput input)
    {
        var value = typeof(T).IsValueType ? default! : (T)RuntimeHelpers.GetUninitializedObject(typeof(T));
        if (!typeof(T).IsValueType) input.Identities?.Announce(value!);
        value = SerializationCallbacks.Run(CallbacksFor(input)?.Deserializing, value);
        var fields = Fields;
        var index = 0;
        try
        {
            for (; index < fields.Length; index++)
            {
                reader.Read();
                fields[index].Read(ref reader, input, ref value);
            }
        }
        catch (TypeMismatchException e) when (e.Member is null)
        {
            e.Member = NameOf(index);
            throw;
        }

        reader.Read();
        return value;
    }

    T ReadOther(ref Utf8JsonReader reader, JsonInput input, string names, ref ExtraMembers? extra)
    {
        var version = Find(names);
        input.IsOfOtherVersion = true;
        if (version.Lacking.Length > 0) (input.Lacking ??= []).AddRange(version.Lacking);
        var announced = Announced(input);
        var values = new object?[contract.Members.Count];
        var given = new bool[values.Length];
        for (var i = 0; i < version.Indexes.Length; i++)
        {
            var index = version.Indexes[i];
            reader.Read();
            if (index < 0)
            {
                if (!version.IsNew(i)) reader.Skip();
                else if (ReadUnknown(ref reader, input, version, i) is { } member) extra = extra?.And(member) ?? member;
                continue;
            }

            try
            {
                values[index] = Fields[index].ReadValue(ref reader, input);
            }
            catch (TypeMismatchException e) when (e.Member is null)
            {
                e.Member = NameOf(index);
                throw;
            }

            given[index] = true;
        }

        reader.Read();
        var made = contract.Make(values, given, CallbacksFor(input)?.Deserializing);
        return (T)(announced is null ? made : contract.Copy(made, announced));
    }

    /// <returns>Null unless the caller collects the objects.</returns>
    static ExtraMembers? ReadUnknown(ref Utf8JsonReader reader, JsonInput input, OtherVersion version, int index)
    {
        (version.Members[index].HasNonDefaultValue(ref reader) ? input.Unknown ??= [] : input.Defaulted ??= [])
            .Add(new UnknownMember(TypeNames.Of(typeof(T)), version.Members[index].Name));
        var start = (int)reader.TokenStartIndex;
        reader.Skip();
        return input.Objects is null ? null : new ExtraMembers(typeof(T), version.StoredNames[index],
            Encoding.UTF8.GetString(input.Bytes.Span[start..(int)reader.BytesConsumed]), input.RunsCallbacks);
    }

    // Members may refer to a shared object before its constructor can run, so an empty instance is registered first.
    static object? Announced(JsonInput input) =>
        !typeof(T).IsValueType && input.Identities is { } identities
        && RuntimeHelpers.GetUninitializedObject(typeof(T)) is var empty && identities.Announce(empty) ? empty : null;

    OtherVersion Find(string names)
    {
        if (_otherVersions.TryGetValue(names, out var version)) return version;
        version = new OtherVersion(contract, names);
        if (_otherVersions.Count < MaxCachedVersions) _otherVersions.TryAdd(names, version);
        return version;
    }

    string NameOf(int index) => $"{typeof(T)}.{contract.Members[index].Name}";
}
