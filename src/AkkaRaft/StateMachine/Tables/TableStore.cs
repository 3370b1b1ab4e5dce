using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using static AkkaRaft.StateMachine.RowValues;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>The tables of a state machine. Each command is a transaction on them.</summary>
/// <remarks>It has no cache of decoded rows, because such a cache made neither TPC-B nor TPC-C faster.</remarks>
/// <param name="scope">The context of the running handler.</param>
/// <param name="state">The group's format and agreed types, which determine what may be stored.</param>
/// <param name="since">The version of the machine from which its state is in tables.</param>
internal sealed class TableStore(ApplyScope scope, ReplicatedState state, int since) : IUserState
{
    readonly SortedDictionary<string, StoredTable> _tables = new(StringComparer.Ordinal);

    IPayloadCodec? _codec;
    StoredValues? _values;

    /// <summary>The changes of the running command, or of a leader's transactions that are not applied.</summary>
    public UndoLog Undo { get; } = new();

    public KeptWrites Kept => field ??= new KeptWrites(Undo);

    /// <summary>The tables' file and flushes; null while the tables are in memory.</summary>
    public DiskTables? Disk { get; private set; }

    /// <summary>All tables by name, also those that this build does not declare.</summary>
    public IEnumerable<StoredTable> All => _tables.Values;

    public Proto.SnapshotForm Form => Proto.SnapshotForm.Tables;

    public IEnumerable<Type> Types => _tables.Values.Select(table => table.ValueType).OfType<Type>()
        .Select(type => type == typeof(ReadOnlyMemory<byte>) ? typeof(byte[]) : type);

    public long? Bytes => Disk?.BufferedBytes ?? _tables.Values.Sum(table => table.Rows.Bytes);

    /// <summary>What this build lacks to use a row of the last restored snapshot.</summary>
    public BuildGap? RestoredGap { get; private set; }

    public KeyCatalog Keys => field ??= new KeyCatalog(state, _tables.Values);

    public TableSchema Schema => field ??= new TableSchema(_tables, Keys, state, Kept);

    public SchemaRecord Record => field ??= new SchemaRecord(this);

    /// <summary>Set while this build does not fit the state. Only steps can use the tables then.</summary>
    public string? WhyInStandby { get; set; }

    /// <inheritdoc cref="ApplyScope.Reads" />
    public ReadRecorder? Reads => scope.Reads;

    public StoredValues Values => _values ??= new StoredValues(Codec, scope, state);

    public RowEncoder Encoder => field ??= new RowEncoder(this, Codec, scope, state);

    public ReplicaObjects ReplicaObjects => field ??= new ReplicaObjects(this, Codec, scope, state);

    public IndexSet Indexes => field ??= new IndexSet(this, scope, state);

    public bool HasTrackedTables => _tables.Values.Any(table => table.IsTracked);

    /// <summary>Whether the caller may run on every replica, and so must behave as in earlier releases.</summary>
    public bool MayBeReplicated => HandlerRun.Current is null && scope.Migration is null;

    IPayloadCodec Codec => _codec ?? throw Misuse.Error(
        "A table or cell was used before its state machine started. Use it in a handler.");

    /// <summary>Keeps the tables on disk. Call it before the first command or restore.</summary>
    public void UseDisk() => Disk = new DiskTables(_tables.Values, Kept);

    public StoredTable Declare(string name, KeyType? keys, Type valueType, object? initial)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(name.Length, 200, nameof(name));
        var table = new StoredTable(name, keys?.Shape ?? DeclaredKeys.NoKey)
            { ValueType = valueType, Initial = initial, KeyType = keys };
        return _tables.TryAdd(name, table) ? table : throw new ArgumentException(
            $"The name \"{name}\" is declared twice. Each table and each cell has a name of its own.");
    }

    /// <summary>The table that a transaction writes. It is created if this build does not declare it.</summary>
    public StoredTable Named(string name, string keyShape)
    {
        if (!_tables.TryGetValue(name, out var table)) _tables.Add(name, table = new StoredTable(name, keyShape));
        if (table.KeyShape != keyShape) Keys.Adopt(table, keyShape);
        return table;
    }

    /// <summary>Returns the table for a handler's use, or its frozen copy for a long query.</summary>
    /// <exception cref="IncompatibleStateException">This build would misread the table.</exception>
    public StoredTable Usable(StoredTable table)
    {
        var run = HandlerRun.Current;
        run?.Check();
        var frozen = run?.View?.Of(table);
        scope.OutsideSelector(table, table.Name);
        return (frozen is null ? WhyUnusable(table) : frozen.WhyUnusable) is { } why
            ? throw scope.Poison(new IncompatibleStateException(why))
            : frozen ?? table;
    }

    /// <summary>Looks up a key of a usable table for a handler.</summary>
    /// <returns>Its row, or the default.</returns>
    public Row Find(StoredTable table, ReadOnlySpan<byte> key)
    {
        Reads?.AddKey(table, key);
        return table.Rows.Find(key);
    }

    /// <summary>Scans a usable table for a handler. For a brief scan, see <see cref="TableRows.Seek"/>.</summary>
    public IEnumerable<Row> Scan(StoredTable table, KeyRange range, bool isBrief = false)
    {
        var rows = isBrief ? table.Rows.Seek(range) : table.Rows.Scan(range);
        return Reads?.AddScan(table, range, rows) ?? rows;
    }

    public string? WhyUnusable(StoredTable table) =>
        _codec is null ? null
        : WhyInStandby is { } why && scope is not ({ Migration: not null } or { IsRunning: true, IsUpgrade: true })
            ? why
        : Keys.ConflictOf(table);

    /// <summary>Finds the tables whose values need one object per key. The codec must know their types.</summary>
    public void FindMutableValues()
    {
        foreach (var table in _tables.Values)
            table.HasMutableValues = table.ValueType is { } type && !Codec.IsImmutable(type);
    }

    public string? Open(IPayloadCodec codec, IEnumerable<Type> types)
    {
        _codec = codec;
        var error = Indexes.Open(codec.Converters);
        foreach (var table in _tables.Values)
        {
            try
            {
                if (table.KeyType is { } keys) table.KeyShape = keys.Bind(codec.Converters).Shape;
            }
            catch (ArgumentException refused)
            {
                error ??= $"in the table \"{table.Name}\", {refused.Message}";
            }

            table.Keys = new DeclaredKeys(table.Name, table.KeyType, codec.Changes);
        }

        return error;
    }

    /// <summary>Decodes a row. Read-only bytes are shared, since no row ever changes.</summary>
    public TValue Decode<TValue>(StoredTable table, Row row, bool tracks = true)
    {
        if (typeof(TValue) == typeof(ReadOnlyMemory<byte>) && table.HasBytes(row)) return (TValue)(object)row.Value;
        if (!tracks || scope.Transaction is not { IsOfReplica: false, Objects: var objects })
        {
            var copy = Read(table, row);
            if (tracks && ReplicaObjects.Watches<TValue>(table)) ReplicaObjects.Add(copy);
            return (TValue)copy.Value!;
        }

        // Two threads could corrupt the identity map, and a change would be lost silently.
        if ((table.IsTracked || (table.HasMutableValues && scope.IsOnLeader)) && !scope.IsRunning
            && !scope.Transaction.IsOnOwnThread)
            throw Misuse.Error($"\"{table.Name}\" was read on another thread than its handler's, as "
                + "in Parallel.ForEach, where changes cannot be tracked. Read the rows first, with ToList(), or "
                + "through AsNoTracking().");
        var kept = objects.Find(table, row);
        if (kept.Value is null) Keep(kept = Read(table, row));
        return (TValue)kept.Value!;
    }

    /// <summary>The objects of a table that the transaction tracks, in the order of their first use.</summary>
    public IEnumerable<object> TrackedObjects(StoredTable table)
    {
        if (scope is not { IsRunning: true, Transaction: { } transaction }) yield break;
        for (var i = 0; i < transaction.Objects.Count; i++)
        {
            if (transaction.Objects.At(i) is { } kept && kept.Table == table && !transaction.HasRemoved(kept))
                yield return kept.Value!;
        }
    }

    /// <summary>Decodes a row into a new object.</summary>
    public RowObject Read(StoredTable table, Row row)
    {
        try
        {
            if (table.Direct.Read(Codec, table, row, scope.Transaction) is { } direct)
                return new RowObject(table, row, direct, IsVerbatim: true, IsOriginal: true);
            var (stored, type) = (table.ValueOf(row), table.ValueType!);
            var read = IsSerialized(stored) ? scope.Transaction?.Read(Codec, table, row, stored) : null;
            var value = read?.Value ?? Decode(stored, Codec, type);
            return TryConvert(ref value, stored, type, Codec)
                ? new RowObject(table, row, value, read?.IsVerbatim == true, IsOriginal: true)
                : throw Flattened(table, row);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidCastException)
        {
            table.Rows.LastUnreadable = row;
            // Another build may read the row, so this must never become a command's outcome.
            throw scope.Poison(Unreadable(table, row, cause));
        }
    }

    /// <summary>Decodes a row for the library itself. A failure does not end the running transaction.</summary>
    public RowTrial TryRead(StoredTable table, Row row) => RowTrial.Of(table, row, Codec);

    /// <summary>Decodes a row of a scan, which has the rows of the moment at which it began.</summary>
    /// <remarks>
    /// If the transaction has changed the row since then, either value can be wrong. A loop that shifts rows needs the
    /// old value, while a loop that writes the old value back loses an update.
    /// </remarks>
    public TValue DecodeScanned<TValue>(StoredTable table, Row row, bool tracks) =>
        !tracks || scope.Transaction?.HasChanged(table, row) != true ? Decode<TValue>(table, row, tracks)
        : throw Misuse.Error($"A scan of \"{table.Name}\" has reached a row that the command has "
            + "changed since the scan began, so it is unclear which value is meant. For the old values, call ToList() "
            + "before the loop. For the new values, scan Keys, and read each row by its key. The row has the key "
            + $"{KeyText.Of(row.Key)}.");

    /// <summary>A copy of a cell's initial value, which stands for its row.</summary>
    public object CopyOfInitial<TValue>(StoredTable cell, bool tracks)
    {
        var row = Row.Of([], Row.NoValue, []);
        if (!tracks || scope.Transaction is not { IsOfReplica: false } transaction)
        {
            var copy = NewInitial(cell);
            if (tracks && ReplicaObjects.Watches<TValue>(cell)) ReplicaObjects.Add(new RowObject(cell, row, copy));
            return copy;
        }

        var kept = transaction.Objects.Find(cell, row);
        if (kept.Value is null) Keep(kept = new RowObject(cell, row, NewInitial(cell), IsOriginal: true));
        return kept.Value!;
    }

    public object NewInitial(StoredTable cell) =>
        Values.ReadBack(Values.Write(cell.Initial!, borrows: true), cell.Initial!, cell.ValueType!);

    public void Put<TValue>(StoredTable table, ReadOnlySpan<byte> key, TValue value, bool tracks = true,
        bool isAdded = false)
    {
        RequireWriter(table);
        // Serializing runs lazy sequences, whose lookups would reuse the key's buffer.
        Span<byte> ownKey = stackalloc byte[key.Length];
        key.CopyTo(ownKey);
        var row = typeof(TValue) == typeof(ReadOnlyMemory<byte>)
            ? table.RowOf(ownKey, ValueForm.Bytes, ((ReadOnlyMemory<byte>)(object)value!).Span)
            : Encoder.RowOf(table, ownKey, value);
        Indexes.Writer.BeforePut(table, ownKey, value, isAdded);
        if (scope.Transaction is { } transaction)
        {
            var old = !table.HasMutableValues || typeof(TValue) == typeof(ReadOnlyMemory<byte>) ? default
                : Keep(new RowObject(table, row, value, IsVerbatim: true) { IsWritten = true }, tracks);
            if (table.IsTracked && !isAdded && old.Value is { } replaced && !ReferenceEquals(replaced, value)
                && !transaction.IsMigration) transaction.LostChanges.OnReplaced(this, old, row);
            if (table.IsTracked && isAdded && table.KeyType!.IsUnsetId(ownKey)) transaction.UnsetId = table;
        }
        else if (ReplicaObjects.Watches<TValue>(table))
        {
            ReplicaObjects.OnWritten(new RowObject(table, row, value, IsVerbatim: true) { IsWritten = true }, tracks);
        }

        Write(Proto.WriteKind.Put, table, row);
    }

    /// <summary>Stores the tracked objects that the transaction has changed. They stay tracked.</summary>
    public void StoreChanges()
    {
        if (scope.Transaction is not { Objects: var objects } transaction) return;
        for (var i = 0; i < objects.Count; i++)
        {
            if (objects.At(i) is not { Table.IsTracked: true } tracked || transaction.HasRemoved(tracked)
                || Encoder.ChangeOf(tracked) is not { Exists: true } row) continue;
            Indexes.Writer.BeforePut(tracked.Table, row.Key, tracked.Value, isAdded: false);
            objects.SetAt(i, tracked with { Row = row, IsVerbatim = true });
            Write(Proto.WriteKind.Put, tracked.Table, row);
        }

        transaction.Kept.FindCopies(transaction.Writes);
    }

    /// <returns>The removed row, or the default.</returns>
    public Row Remove(StoredTable table, ReadOnlySpan<byte> key)
    {
        RequireWriter(table);
        var old = table.Rows.Find(key);
        if (!old.Exists) return old;
        Indexes.Writer.BeforeRemove(table, old.Key);
        Write(Proto.WriteKind.Remove, table, old);
        return old;
    }

    public void Clear(StoredTable table)
    {
        RequireWriter(table);
        if (table.Rows.Count == 0) return;
        Indexes.Writer.BeforeClear(table);
        if (scope.Transaction is { IsMigration: true } step) step.LostChanges.Forget(table.Name);
        Write(Proto.WriteKind.Clear, table, default);
    }

    /// <summary>Throws unless the caller may write. Called even for no-op writes, to show mistakes early.</summary>
    public void RequireWriter(StoredTable table)
    {
        if (!scope.IsRunning)
            throw Misuse.Error($"\"{table.Name}\" was written outside a command handler: in a query, "
                + "a constructor, OnMessage, after an await, or on another thread, as in Parallel.ForEach. "
                + "Nothing was changed. Propose a command that writes it, on its handler's own thread.");
        if (scope.Entry!.Value.Version < since)
            throw Misuse.Error($"\"{table.Name}\" was written in version {scope.Entry.Value.Version}, "
                + $"and the state is in tables since version {since}. Register this handler with since: {since}.");
        // A lazy member that writes has done so when its row was stored, and must not do it again.
        if (Encoder.IsComparing) throw Misuse.Error($"\"{table.Name}\" was written while a row was serialized.");
        scope.Transaction?.Count(0);
    }

    public void Drop(string name)
    {
        RequireStep(name);
        scope.Migration?.Moves.Add(new TableMove(scope.Step, name, To: null));
        Indexes.Writer.BeforeDrop(name);
        if (scope.Migration is not null) Record.Move(name, to: null);
        scope.Transaction?.LostChanges.Forget(name);
        scope.Migration?.AddDrop(name);
        Schema.Drop(name);
    }

    public void Rename(string from, string to)
    {
        RequireStep(from);
        scope.Migration?.Moves.Add(new TableMove(scope.Step, from, to));
        if (Schema.TargetOfRename(from, to) is not { } target)
        {
            Drop(from);
            return;
        }

        // The objects of the old table are not tracked under the new name.
        StoreChanges();
        scope.Transaction?.LostChanges.BeforeRename(this, from);
        Indexes.Writer.BeforeRename(from, to);
        if (scope.Migration is not null) Record.Move(from, to);
        scope.Migration?.AddRename(from, target);
        Schema.Rename(from, target);
    }

    public bool Commit()
    {
        var hasWritten = Undo.Count > 0;
        Undo.Commit(Undo.Count);
        return hasWritten;
    }

    public bool TryRollBack()
    {
        Undo.RollBackTo(0);
        return true;
    }

    public StateContent Capture(IPayloadCodec codec, ReplicatedState group)
    {
        PrepareSnapshot(group);
        return TableSnapshots.Write(
            [.. _tables.Values.Where(table => table.Rows.Count > 0).Select(table => table.Freeze())]);
    }

    public TableFlush? Flush(ReplicatedState group)
    {
        PrepareSnapshot(group);
        return Disk?.Flush(group);
    }

    public async Task Restore(Proto.SnapshotHeader header, SnapshotReader reader, IPayloadCodec codec)
    {
        RestoredGap = null;
        // Cleared first, so that the old rows and the new ones are not in memory at once.
        Schema.EmptyAll();
        Disk?.Reset(reader.OnDisk());
        if (Disk is not null && reader.OnDisk() is { } version)
        {
            foreach (var part in version.Parts.Skip(1)) Attach(version.File, part);
            return;
        }

        await foreach (var saved in TableSnapshots.Read(header, reader))
        {
            var (table, layouts) = (ToRestore(saved.Name, saved.KeyShape, saved.KeyEnums), new LayoutCheck());
            table.Replace(new TableRows(), saved.Forms);
            await foreach (var row in saved.Rows)
            {
                table.Rows.Put(row, table.MayPack);
                if (layouts.IsNew(row)) RequireReadable(table, row);
            }
        }
    }

    public ComparableState? Compare(IPayloadCodec codec)
    {
        // The rows of a table that is not declared cannot be decoded.
        List<StoredTable> declared = [.. _tables.Values.Where(table => table.ValueType is not null)];
        TableImage[] images = [.. declared.Select(table => ToCompare(table, codec))];
        var isTransactional = state.IsTransactional;
        var typeOf = declared.ToDictionary(table => table.Name, table => table.ValueType!);
        return new ComparableState(
            ComparableState.ContractsOf(codec, Types,
                declared.Select(table => $"{table.Name} {table.Keys!.Shape} {TypeNames.Of(table.ValueType!)}")),
            images.Sum(image => image.Rows.Count),
            images.SelectMany(image => image.Rows.Scan().Select(row => new ComparedRow(image.Name, row.KeyMemory,
                () => TableImage.ValueOf(row, image.Forms) is var stored && isTransactional && IsSerialized(stored)
                    ? ComparedRow.OfTransactional(stored, codec)
                    : Decode(stored, codec, typeOf[image.Name]))
                { Stored = row.Form == Row.NoValue ? null : (image.Forms[row.Form - 1], row.Value) })));
    }

    // A cell's initial value is not stored, but handlers and queries see it, so it is compared too. Not in a
    // transactional group, where it may be edited like a handler.
    TableImage ToCompare(StoredTable table, IPayloadCodec codec)
    {
        if (table is not { Initial: { } initial, Rows.Count: 0 } || state.IsTransactional)
            return table.Freeze(Disk?.Version ?? IRowFile.Latest);
        var written = new StoredTable(table.Name, table.KeyShape);
        written.Rows.Put(initial is ReadOnlyMemory<byte> bytes ? written.RowOf([], ValueForm.Bytes, bytes.Span)
            : written.RowOf([], codec.Encode(initial, Formats.Tables)));
        return written.Freeze();
    }

    void PrepareSnapshot(ReplicatedState group)
    {
        if (!group.Rules.StoresTables)
            throw new InvalidOperationException($"format {group.Format} stores no tables. Snapshots are taken once a "
                + "node of this release has led the group");
        if (!group.Rules.StoresKeyEnums) return;
        // After a conflict the rows are another build's, and this build's enums would make a restore refuse that one.
        foreach (var table in _tables.Values.Where(table => table.ValueType is not null))
            table.SavedEnums = group.IsTransactional && Keys.ConflictOf(table) is not null ? [] : table.Keys!.Enums;
    }

    StoredTable ToRestore(string name, string keyShape, ImmutableArray<string> enums)
    {
        var table = Named(name, keyShape);
        if (table.Keys is { } keys && (Keys.Knows(table, keyShape) ? KeyEnums.WhyRenumbered(name, enums, keys.Enums)
            : keys.WhyNot([keyShape])) is { } why)
            throw new IncompatibleStateException(why);
        table.SavedEnums = enums;
        return table;
    }

    // Reading all rows would make startup too slow, so only both ends of the table are checked.
    void Attach(TableFile file, TablePart part)
    {
        var saved = Parser<Proto.SavedTable>.Read(part.Header);
        var (table, layouts) = (ToRestore(saved.Name, saved.KeyShape, [.. saved.KeyEnums]), new LayoutCheck());
        table.Replace(TableRows.In(file, part), TableSnapshots.FormsOf(saved));
        if (table.ValueType == typeof(ReadOnlyMemory<byte>) || table.ValueType == typeof(byte[])) return;
        foreach (var row in Sample(KeyRange.All).Concat(Sample(KeyRange.All with { IsDescending = true })))
        {
            if (layouts.IsNew(row)) RequireReadable(table, row);
        }

        IEnumerable<Row> Sample(KeyRange range) => table.Rows.Scan(range).Take(LayoutCheck.MaxRows);
    }

    void RequireReadable(StoredTable table, Row row)
    {
        if (table.ValueType is not { } type) return;
        try
        {
            var stored = table.ValueOf(row);
            var value = Decode(stored, Codec, type);
            TryConvert(ref value, stored, type, Codec);
        }
        catch (Exception cause) when (cause is PayloadUnreadableException or InvalidCastException)
        {
            RestoredGap ??= BuildGap.Of(Unreadable(table, row, cause));
        }
    }

    static object? Decode(Payload? stored, IPayloadCodec codec, Type type) =>
        IsSerialized(stored) ? codec.InspectRow(stored, type).Value : stored?.Bytes.ToArray();

    // This may be a command's outcome in any format: no replica can read the row.
    static InvalidOperationException Flattened(StoredTable table, Row row) => new(
        $"The value of key {KeyText.Of(row.Key)} in \"{table.Name}\" is not a {table.ValueType}: it was also a "
        + "sequence, and format 5 stored only its elements. Overwrite or remove the row without reading it.");

    static IncompatibleStateException Unreadable(StoredTable table, Row row, Exception cause) => new(
        $"the value of key {KeyText.Of(row.Key)} in \"{table.Name}\" cannot be read: "
        + $"{QuotedError.WithoutOutcome(cause.Message)} Change the type so that it reads the stored values "
        + "(docs/changing-types.md)", cause);

    /// <summary>Writes bytes as part of the running command. The caller has taken care of indexes.</summary>
    public void Write(Proto.WriteKind kind, StoredTable table, Row row)
    {
        var write = new StateWrite(kind, row) { Table = table };
        try
        {
            // A step needs no undo log: it runs on a fork of the tables, or else its failure stops the node.
            var undo = scope.Transaction?.IsMigration ?? scope.IsUpgrade ? null : Undo;
            if (scope.Transaction is { } transaction) transaction.Write(write, undo);
            else write.ApplyToTable(undo);
        }
        catch (OutOfMemoryException cause)
        {
            scope.TornWrite = cause;
            throw;
        }
    }

    /// <inheritdoc cref="RowObjects.Set" />
    RowObject Keep(RowObject next, bool tracks = true)
    {
        var transaction = scope.Transaction!;
        if (tracks && next.Table is { IsTracked: false, HasMutableValues: true } && scope.IsOnLeader)
        {
            next = Encoder.WithBaseline(next);
            if (transaction.IsMigration) transaction.LostChanges.Watch(this, next);
        }

        return transaction.Objects.Set(next, tracks);
    }

    void RequireStep(string name)
    {
        if (scope is not { IsRunning: true, IsUpgrade: true })
            throw Misuse.Error($"\"{name}\" can be dropped or renamed only in a Version step or a Migration, "
                + "which runs when the nodes have the build that expects it. Nothing was changed.");
    }
}
