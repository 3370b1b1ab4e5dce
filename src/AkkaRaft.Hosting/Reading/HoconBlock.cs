using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Hosting.Reading;

/// <summary>Builds a HOCON tree directly from values, which avoids quoting and escaping.</summary>
internal sealed class HoconBlock
{
    readonly HoconObject _root = new();

    public void Set(string path, string value) => Set(path.Split('.'), Literal(value));

    public void Set(string path, IEnumerable<string> list)
    {
        var array = new HoconArray();
        array.AddRange(list.Select(Literal));
        Set(path.Split('.'), new HoconValue([array]));
    }

    public Config ToConfig() => new(new HoconRoot(new HoconValue([_root])));

    public void Set(string[] names, HoconValue value)
    {
        var block = _root;
        foreach (var name in names[..^1])
        {
            if (!block.Items.TryGetValue(name, out var inner))
                block.Items[name] = inner = new HoconValue([new HoconObject()]);
            block = inner.GetObject();
        }

        block.Items[names[^1]] = value;
    }

    static HoconValue Literal(string text) => new([new HoconLiteral { Value = text }]);
}
