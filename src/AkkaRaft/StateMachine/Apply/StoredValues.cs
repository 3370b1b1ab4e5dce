using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;

namespace AkkaRaft.StateMachine;

/// <summary>Serializes what a handler puts into the state: rows, cells, timers, outbox messages and changes.</summary>
/// <remarks>A value that cannot be serialized fails the command, so all replicas must reject the same values, whatever
/// release they run. So the rules depend on the entry's format version. From format 6 on, the allowed types are those
/// that the log records as supported by all members (the "agreement"), not those registered on this node.</remarks>
internal sealed class StoredValues(IPayloadCodec codec, ApplyScope scope, ReplicatedState state)
{
    const int AkkaProtobufId = 2;

    bool IsStrict => state.Rules.StoresStrictly;

    // No other member needs the types of a transaction in order to store it.
    IPayloadCodec Codec => IsStrict ? codec.Under(RunsOnEachNode ? state.Agreed : null) : codec;

    bool RunsOnEachNode => scope.Transaction is null or { IsOfReplica: true }
        || (scope.Transaction.IsMigration && !state.Rules.StepsRunOnLeader);

    // A query of a transactional machine writes a cell's initial value, outside of any transaction.
    ValueRules Rules => RunsOnEachNode && (scope.IsRunning || !state.IsTransactional)
        ? RulesOfReplicas
        : ValueRules.OfThisProcess with { Agreed = state.Agreed };

    // Which objects in fields are the same may differ between a replica that has restored a snapshot and the others.
    ValueRules RulesOfReplicas => scope.HasOnlyTables
        ? ValueRules.OfReplicas(state.Format)
        : ValueRules.OfReplicas(state.Format) with { RefusesRepeats = false };

    /// <param name="value">Not null.</param>
    /// <param name="borrows">Whether the result may share the application's array; then copy it at once.</param>
    /// <param name="extraOf">See <see cref="JsonWriting.ExtraOf"/>.</param>
    /// <param name="allowance">The size of a row that it is compared with. A step may have stored a larger row than a
    /// command can write, and a command must still be able to read it.</param>
    /// <param name="use">What must come back unchanged.</param>
    /// <exception cref="PayloadUnwritableException">The value is refused.</exception>
    public Payload Write(object value, bool borrows, Func<object, ExtraMembers?>? extraOf = null, int allowance = 0,
        ValueUse use = ValueUse.State)
    {
        try
        {
            using var rules = RulesFor(use).Use();
            return Encode(value, borrows, extraOf, allowance);
        }
        catch (PayloadUnwritableException refused)
        {
            FailCommand(refused);
            throw;
        }
    }

    /// <summary>Throws if the key of a new or changed row would come back as another time.</summary>
    public void CheckKey(StoredTable table, object key)
    {
        if (!table.KeyType!.TimesIn(key).Any(Rules.Refuses)) return;
        var refused = new PayloadUnwritableException(key.GetType(),
            $"The row was not stored in \"{table.Name}\": its key {LocalTimeException.Explanation}.");
        FailCommand(refused);
        throw refused;
    }

    /// <summary>The codec for a row that needs none of the checks of this class; null for any other.</summary>
    public DirectCodec? DirectFor(StoredTable table, object value) =>
        IsStrict && value.GetType() == table.ValueType ? table.Direct.WriterFor(Codec, table.ValueType) : null;

    /// <summary>Whether a row needs a trial decoding: not if its type or serializer guarantees success.</summary>
    public bool MustReadBackRow(Payload stored, object value) => stored.SerializerId == JsonPayloadSerializer.Id
        ? !IsStrict || ExtendedJson.IsMarked(stored.Manifest) || !Codec.AlwaysReadsBack(value.GetType())
        : IsStrict && value is not (string or int or long or byte[]) && stored.SerializerId != AkkaProtobufId;

    /// <summary>
    /// Decodes a value that was just encoded, as a check. An unreadable value found now fails only this command; once
    /// stored, it would fail on every node that reads it.
    /// </summary>
    /// <exception cref="PayloadUnreadableException">It cannot be read.</exception>
    /// <exception cref="PayloadUnwritableException">The decoded value is not of the declared type.</exception>
    public object ReadBack(Payload stored, object value, Type declared)
    {
        try
        {
            var read = Codec.Decode(stored);
            if (!IsStrict) return read;
            if (read.GetType() != value.GetType()) StopIfAgreed(value.GetType());
            return declared.IsInstanceOfType(read) ? read : throw ComesBackAs(read, value, declared);
        }
        catch (Exception refused) when (refused is PayloadUnreadableException or PayloadUnwritableException)
        {
            FailCommand(refused);
            throw;
        }
    }

    public static PayloadUnwritableException ComesBackAs(object read, object value, Type declared) => new(
        value.GetType(), $"A {value.GetType()} was not stored, because it would come back as a {read.GetType()}, which "
        + $"is not a {declared}. Use the declared type, keep the elements of a sequence in a member, or register an "
        + "IPayloadConverter for the type on every node.");

    ValueRules RulesFor(ValueUse use) => use switch
    {
        ValueUse.Message => Rules.ForReading,
        ValueUse.Comparison => new ValueRules { Agreed = Rules.Agreed },
        _ => Rules,
    };

    Payload Encode(object value, bool borrows, Func<object, ExtraMembers?>? extraOf, int allowance)
    {
        var format = Math.Max(state.Format, Formats.Tables);
        try
        {
            // A version step has no limits.
            if (scope.Transaction?.IsMigration ?? scope.IsUpgrade) return Codec.EncodeStored(value, format, borrows);
            using var limit = scope.Transaction is null
                ? PayloadLimit.ForReplicas(state.Format)
                : new PayloadLimit(TransactionScope.MaxBytes + allowance);
            return Codec.EncodeStored(value, format, borrows, extraOf);
        }
        catch (PayloadUnwritableException refused) when (PayloadLimit.HasCaused(refused))
        {
            // This fails the transaction, even if its handler catches the exception.
            scope.Transaction?.Count(TransactionScope.MaxBytes + 1);
            throw;
        }
        catch (PayloadUnwritableException refused)
            when (IsStrict && refused.InnerException is null or UnregisteredTypeException)
        {
            var type = (refused.InnerException as UnregisteredTypeException)?.Type ?? refused.PayloadType;
            var omit = refused.InnerException is UnregisteredTypeException { HowToOmit: { } how }
                ? $"{how}. Otherwise: " : "";
            StopIfAgreed(type);
            throw new PayloadUnwritableException(refused.PayloadType, $"The value was not stored: the type {type} is "
                + $"not registered on all members. {omit}{PayloadTypes.HowToRegister("it")}, before the node starts."
                + (!type.IsAssignableTo(typeof(System.Collections.IEnumerable)) ? ""
                    : " A sequence also needs an IPayloadConverter, and a member that is declared as its class. Or "
                    + "store a standard collection, such as its ToList() or ToDictionary()."), refused);
        }
    }

    // A type is at fault, and not the input. If a catch-all hid that, half of the command would be committed.
    void FailCommand(Exception refused)
    {
        if (scope.Transaction is { IsMigration: false } command) command.Run.Fail(refused);
    }

    // If the group has agreed on the type, the other replicas store the value, and may have acknowledged it long ago.
    // So this node must stop instead of failing the command.
    void StopIfAgreed(Type type)
    {
        if (state.Agreed is not { } agreed || !Codec.Lacks(type, agreed)) return;
        throw scope.Poison(new IncompatibleStateException($"the group has agreed to store values of {type}, and this "
            + $"node cannot. {PayloadTypes.HowToRegister("the type or its converter")}, before the node starts"));
    }
}

/// <summary>Why a handler's value is serialized. That decides its <see cref="ValueRules"/>.</summary>
internal enum ValueUse
{
    /// <summary>A handler gets it back, and may change it: a row, or a timer's command.</summary>
    State,

    /// <summary>It leaves the machine, through the outbox or a feed.</summary>
    Message,

    /// <summary>The bytes only show whether an object has changed.</summary>
    Comparison,
}
