using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>Checks at startup that this build reads the keys of its tables as the group has stored them.</summary>
/// <param name="tables">The tables that this build declares.</param>
/// <param name="entries">The log after the snapshot.</param>
/// <param name="agreed">The group's agreement as of the snapshot.</param>
internal sealed class StoredKeys(IReadOnlyList<DeclaredKeys> tables, EntryList entries, Capabilities? agreed)
{
    readonly Capabilities _recorded = entries.Landmarks().OfType<AgreementEntry>()
        .Aggregate(agreed ?? Capabilities.None, (all, entry) => all.With(entry.Gained));

    /// <summary>Explains that a table ignores <see cref="DeclaredKeys.OwnEquality"/>.</summary>
    public static string IgnoredEquality(DeclaredKeys keys) =>
        $"the keys of \"{keys.Table}\" contain {keys.OwnEquality}, which has its own Equals. A table compares the "
        + "members of its keys exactly, so two equal keys can get two rows. Remove that Equals, and normalize the "
        + "value when the key is created, for example with ToLowerInvariant()";

    /// <summary>
    /// The last entry that records keys, if the log also has a record that this build refuses, such as one from before
    /// a rename. A new node of a deterministic group would stop at the commands in between, so it needs a snapshot.
    /// </summary>
    public static LogIndex LastObsolete(IReadOnlyList<DeclaredKeys> declared, EntryList applied)
    {
        var records = applied.Landmarks().OfType<AgreementEntry>().Where(one => !one.Gained.TableKeys.IsEmpty).ToList();
        return records.Exists(one => declared.Any(keys => keys.WhyNot(one.Gained.KeysOf(keys.Table)) is not null))
            ? records[^1].Index
            : LogIndex.Zero;
    }

    /// <summary>An error if this build would misread the keys of a table, or has an equality for them.</summary>
    public string? WhyChanged(bool isTransactional)
    {
        if (tables.FirstOrDefault(keys => keys.OwnEquality is not null) is { } unequal) return IgnoredEquality(unequal);

        // Until the group has a record, only its transactions tell the shapes.
        HashSet<(string Name, string KeyShape)> written = [];
        if (isTransactional && _recorded.TableKeys.IsEmpty)
        {
            var reader = new TransactionReader(tables: null);
            foreach (var entry in entries)
            {
                if (entry is CommandEntry { Command: { SerializerId: Payload.TransactionId, IsIntact: true } payload })
                    reader.CollectTables(payload, written);
            }
        }

        var shapes = written.ToLookup(table => table.Name, table => table.KeyShape);
        // In a transactional group, a reused number is a finding of the trial, which accept-schema can override.
        return tables.Select(keys => keys.WhyNot(_recorded.KeysOf(keys.Table).Union(shapes[keys.Table]))
                ?? (isTransactional ? null : keys.WhyReplaced(_recorded.KeysOf(keys.Table))))
            .FirstOrDefault(why => why is not null);
    }
}
