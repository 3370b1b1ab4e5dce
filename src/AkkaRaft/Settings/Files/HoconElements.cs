using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>A placeholder in the tree, until the file's substitutions are resolved.</summary>
internal abstract class Unresolved : IHoconElement
{
    public bool IsString() => false;

    public string GetString() => throw new InvalidOperationException("A reference is not resolved.");

    public bool IsArray() => false;

    public IList<HoconValue> GetArray() => throw new InvalidOperationException("A reference is not resolved.");
}

/// <summary><c>${path}</c> or <c>${?path}</c>: a setting or an environment variable.</summary>
/// <remarks>The settings of an included file are in the block that includes it.</remarks>
internal sealed class Reference(
    string path, bool isOptional, IReadOnlyList<string> block, Func<string, HoconFileException> error) : Unresolved
{
    public string Path => path;

    public bool IsOptional => isOptional;

    public IReadOnlyList<string> Block => block;

    public HoconFileException Error(string why) => error($"{(isOptional ? "${?" : "${")}{path}}} {why}");
}

/// <summary>A value with references. If they yield nothing, the key keeps its earlier value.</summary>
internal sealed class Deferred(
    IReadOnlyList<IHoconElement> pieces, IReadOnlyList<IHoconElement> earlier, IReadOnlyList<string> key) : Unresolved
{
    public IReadOnlyList<IHoconElement> Pieces => pieces;

    public IReadOnlyList<IHoconElement> Earlier => earlier;

    public IReadOnlyList<string> Key => key;
}
