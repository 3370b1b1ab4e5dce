using System.Runtime.CompilerServices;
using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Samples one row of each layout (serializer, manifest and JSON member names). A restore decodes these, so that an
/// incompatible change of a value's type fails the start, not a command hours later.
/// </summary>
internal sealed class LayoutCheck
{
    /// <summary>The maximum number of a table's rows that a restore decodes.</summary>
    public const int MaxRows = 100;

    readonly List<Row> _layouts = [];

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool IsNew(Row row)
    {
        if (_layouts.Count == MaxRows) return false;
        // The JSON of an object begins with the names of its members, up to the first bracket.
        var value = row.Value.Span;
        var names = value.StartsWith("[[\""u8) ? value[..(value.IndexOf((byte)']') + 1)] : [];
        foreach (var known in _layouts)
        {
            if (known.Form == row.Form && known.Value.Span.StartsWith(names)) return false;
        }

        _layouts.Add(row);
        return true;
    }
}
