using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>Parses a configuration file into the same tree as Akka's parser, with line numbers in errors.</summary>
/// <remarks>After a missing brace, bracket or value, Akka's parser continues silently or loops forever. Probable
/// mistakes that can still be parsed go to <paramref name="warn"/>.</remarks>
internal sealed class HoconReader(string path, string text, IReadOnlyList<string> includedAt,
    Action<string, HoconObject, IReadOnlyList<string>> include, Action<string> warn)
{
    const int LongestShown = 200;

    // Deeper blocks could overflow our stack or Akka's.
    public const int MaxDepth = 100;

    readonly HoconCursor _in = new(path, text, warn);

    int _listsAbove;

    // The lines of this file's keys; another file may set them again.
    readonly Dictionary<HoconValue, int> _lines = new(ReferenceEqualityComparer.Instance);

    public void Read(HoconObject into)
    {
        _in.SkipBlank();
        if (_in.Next == '{')
        {
            ReadBlock(into, includedAt);
            _in.SkipBlank();
            if (!_in.AtEnd && _in.Next != '}')
                warn($"line {_in.Line}: the brace that encloses the file's settings is closed before it");
        }

        ReadSettings(into, includedAt);
        if (!_in.AtEnd) throw _in.Error("} closes nothing; remove it, or an extra one above it");
    }

    void ReadBlock(HoconObject into, IReadOnlyList<string> path)
    {
        var begins = _in.Line;
        _in.Take();
        ReadSettings(into, path);
        if (_in.AtEnd) throw _in.Error(begins, "{ is never closed; add a } for it, or for a block inside it");
        _in.Take();
    }

    // Reads settings up to a closing brace or the end of the file.
    void ReadSettings(HoconObject into, IReadOnlyList<string> path)
    {
        while (true)
        {
            _in.SkipBlank();
            if (_in.AtEnd || _in.Next == '}') return;
            if (_in.TakeInclude() is { } file) include(file, into, path);
            else ReadSetting(into, path);
            _in.SkipBlank();
            if (_in.Next == ',') _in.Take();
        }
    }

    void ReadSetting(HoconObject into, IReadOnlyList<string> path)
    {
        var line = _in.Line;
        var name = _in.TakeName();
        List<string> names = [.. path, name];
        RefuseTooDeep(names.Count);
        var target = into.GetOrCreateKey(name);
        _in.SkipBlank();
        while (_in.Next == '.')
        {
            _in.Take();
            _in.SkipBlank();
            var block = BlockOf(target, line, names);
            name = _in.TakeName();
            names.Add(name);
            RefuseTooDeep(names.Count);
            target = block.GetOrCreateKey(name);
            _in.SkipBlank();
        }

        switch (_in.Next)
        {
            case '{':
                ReadBlock(BlockOf(target, line, names), names);
                break;
            case '=' when name.EndsWith('+'):
                throw _in.Error("+= is not known to Akka.NET; write the whole list");
            case '=' or ':':
                _in.Take();
                ReadValueOf(target, line, names);
                break;
            default:
                throw _in.Error(line, $"\"{Joined(names)}\" has no value there; settings are key = value");
        }
    }

    void ReadValueOf(HoconValue target, int line, IReadOnlyList<string> names)
    {
        _in.SkipBlank();
        if (_in.Next == '{')
        {
            ReadBlock(BlockOf(target, line, names), names);
            _in.SkipSpace();
            if (_in.Next is not ('{' or '$')) return;
            target.Values.Add(new Deferred(ReadPieces(names, line), [], names));
            return;
        }

        var pieces = ReadPieces(names, line);
        var references = pieces.OfType<Reference>().ToList();
        var isOverride = references.Any(reference => reference.IsOptional || reference.Path == Joined(names));
        if (!isOverride) WarnOfSecond(target, line, names);
        _lines[target] = line;
        if (references.Count > 0) pieces = [new Deferred(pieces, [.. target.Values], names)];
        target.Clear();
        target.Values.AddRange(pieces);
    }

    bool AtValueEnd => _in.AtEnd || _in.AtLineEnd || _in.AtComment || _in.Next is ',' or '}' or ']';

    List<IHoconElement> ReadPieces(IReadOnlyList<string> names, int line)
    {
        var (pieces, hasText) = (new List<IHoconElement>(), false);
        while (!AtValueEnd)
        {
            hasText |= pieces is [.., HoconLiteral last] && !string.IsNullOrWhiteSpace(last.Value);
            switch (_in.Next)
            {
                case '"':
                    pieces.Add(new HoconLiteral { Value = _in.TakeQuoted() });
                    break;
                case '[':
                    pieces.Add(ReadList(names));
                    break;
                case '{' when !hasText:
                    var block = new HoconObject();
                    ReadBlock(block, names);
                    pieces.Add(block);
                    break;
                case '$':
                    var begins = _in.Line;
                    var (path, isOptional) = _in.TakeReference();
                    pieces.Add(new Reference(path, isOptional, includedAt, why => _in.Error(begins, why)));
                    break;
                case '=' or ':' or '{':
                    throw _in.Error(_in.Line == line
                        ? $"{_in.Shown(_in.Next)} appears inside the value of {Joined(names)}; a text with it needs "
                            + "quotes, and another setting a line of its own"
                        : $"{_in.Shown(_in.Next)} appears where the value of {Joined(names)}, line {line}, would end; "
                            + "that has no value, or a bracket is missing");
                default:
                    var text = char.IsWhiteSpace(_in.Next) ? _in.SkipSpace() : _in.TakeUnquoted();
                    if (text.Length == 0) throw _in.Error($"a text with {_in.Shown(_in.Next)} needs quotes");
                    // Trailing space is no part of the value: a substitution would carry it into the middle of another.
                    if (AtValueEnd && char.IsWhiteSpace(text[0])) break;
                    pieces.Add(new HoconLiteral { Value = text });
                    break;
            }
        }

        return pieces;
    }

    HoconArray ReadList(IReadOnlyList<string> names)
    {
        var begins = _in.Line;
        var list = new HoconArray();
        RefuseTooDeep(++_listsAbove);
        _in.Take();
        while (true)
        {
            _in.SkipBlank();
            if (_in.AtEnd || _in.Next == '}')
                throw _in.Error(begins, $"the list {Joined(names)} = [ is not closed by ]");
            if (_in.Next == ']') break;
            var pieces = ReadPieces(names, begins);
            if (pieces.Count == 0) throw _in.Error("there is a comma too many");
            var isDeferred = pieces.Any(piece => piece is Reference);
            list.Add(new HoconValue(isDeferred ? [new Deferred(pieces, [], names)] : pieces));
            _in.SkipBlank();
            if (_in.Next == ',') _in.Take();
        }

        _in.Take();
        _listsAbove--;
        return list;
    }

    void RefuseTooDeep(int depth)
    {
        if (depth > MaxDepth) throw _in.Error($"more than {MaxDepth} blocks or lists are nested there");
    }

    HoconObject BlockOf(HoconValue target, int line, IReadOnlyList<string> names)
    {
        if (target.Values.LastOrDefault() is HoconObject known) return known;
        var block = new HoconObject();
        // A reference may give a block, which this one is merged with.
        if (!target.Values.Any(value => value is Deferred))
        {
            if (target.Values.Count > 0) WarnOfSecond(target, line, names);
            target.Clear();
        }

        _lines[target] = line;
        target.Values.Add(block);
        return block;
    }

    void WarnOfSecond(HoconValue target, int line, IReadOnlyList<string> names)
    {
        if (_lines.TryGetValue(target, out var first))
            warn($"line {line}: {Joined(names)} is set there again, and line {first} has no effect");
    }

    static string Joined(IEnumerable<string> names)
    {
        var joined = string.Join('.', names.Select(name => name.Contains('.') ? $"\"{name}\"" : name));
        return joined.Length <= LongestShown ? joined : joined[..LongestShown] + "...";
    }
}
