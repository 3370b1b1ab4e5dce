using System.Numerics;

namespace AkkaRaft.TestKit.Checking;

/// <summary>Tracks the calls that the linearizability <see cref="Search"/> has placed, and which may follow.</summary>
internal sealed class Frontier(Call[] required)
{
    readonly bool[] _placed = new bool[required.Length];
    readonly ulong[] _codes = [.. Enumerable.Range(1, required.Length).Select(call => StableHash.Mix(0, (ulong)call))];
    readonly List<int> _marked = [];

    int _first;
    int _last;

    /// <summary>A hash of the placed calls.</summary>
    public ulong Hash { get; private set; }

    /// <summary>The number of placed calls.</summary>
    public int Done { get; private set; }

    /// <summary>The earliest return of an unplaced call. Calls invoked after it cannot be next.</summary>
    public TimeSpan Deadline
    {
        get
        {
            var earliest = TimeSpan.MaxValue;
            for (var i = _first; i < required.Length && required[i].Invoked <= earliest; i++)
            {
                if (!_placed[i] && required[i].Returned < earliest) earliest = required[i].Returned;
            }

            return earliest;
        }
    }

    public void Load(Configuration configuration)
    {
        (_first, _last, Hash, Done) = (configuration.First, configuration.First - 1, configuration.Hash,
            configuration.Done);
        for (var word = 0; word < configuration.Window.Length; word++)
        {
            for (var bits = configuration.Window[word]; bits != 0; bits &= bits - 1)
            {
                _last = _first + 64 * word + BitOperations.TrailingZeroCount(bits);
                _placed[_last] = true;
            }
        }
    }

    public void Unload()
    {
        for (var i = _first; i <= _last; i++) _placed[i] = false;
    }

    public void FindCandidates(List<int> candidates)
    {
        candidates.Clear();
        var deadline = Deadline;
        for (var i = _first; i < required.Length && required[i].Invoked <= deadline; i++)
        {
            if (!_placed[i]) candidates.Add(i);
        }
    }

    /// <summary>Places a call tentatively. <see cref="TakeBack"/> undoes all such placements.</summary>
    public void Place(int call)
    {
        _placed[call] = true;
        _marked.Add(call);
        Hash ^= _codes[call];
        Done++;
    }

    public void TakeBack()
    {
        foreach (var call in _marked)
        {
            _placed[call] = false;
            Hash ^= _codes[call];
        }

        Done -= _marked.Count;
        _marked.Clear();
    }

    /// <summary>The placed calls as a <see cref="Configuration"/> stores them.</summary>
    public (int First, ulong[] Window) Pack()
    {
        var (first, last) = (_first, _last);
        foreach (var call in _marked) last = Math.Max(last, call);
        while (first < required.Length && _placed[first]) first++;
        if (last <= first) return (first, []);
        var window = new ulong[(last - first) / 64 + 1];
        for (var i = first; i <= last; i++)
        {
            if (_placed[i]) window[(i - first) / 64] |= 1UL << (i - first);
        }

        return (first, window);
    }
}
