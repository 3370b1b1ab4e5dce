using System.Text;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>What a test can do with an object of a generated class.</summary>
public interface IGeneratedRow
{
    /// <summary>Stands for the seed of hash codes, which differs between processes.</summary>
    static int Process { get; set; }

    void Fill();

    void Change();

    /// <summary>The values of all members, and the results of the comparisons that an application would make.</summary>
    string Observe();
}

/// <summary>The source of a row's class.</summary>
/// <param name="Name">The name of the class.</param>
/// <param name="Source">Its declaration.</param>
/// <param name="Suspects">The members that may be refused. Without any, the class must be accepted.</param>
internal sealed record GeneratedRow(string Name, string Source, IReadOnlyList<string> Suspects);

/// <summary>Writes classes as applications do: ordinary members of nested types, and now and then a trap.</summary>
internal sealed class GeneratedRows(Random random)
{
    public const string Secret = "secret-9052";

    /// <summary>The types that the rows share.</summary>
    public const string Preamble = """
        #nullable disable
        using System;
        using System.Collections.Generic;
        using System.Collections.Immutable;
        using System.Collections.ObjectModel;
        using System.ComponentModel.DataAnnotations.Schema;
        using System.Linq;
        using System.Text.Json.Serialization;
        using AkkaRaft;
        using AkkaRaft.Simulation.Tests.Values;

        public enum Color { Red, Green = 5 }
        [Flags] public enum Options { Gift = 1, Express = 2 }
        public sealed record Money(decimal Amount, string Currency) { public static readonly Money Zero = new(0, ""); }
        public readonly record struct Sku(int Number);
        public abstract record Payment;
        public sealed record Cash : Payment;
        public sealed record Card(string Number) : Payment;
        public sealed class Counter { public int Count { get; set; } }
        public sealed class Label(string text) { public string Text { get; } = text; }
        public sealed class Owner<T>(T value) { readonly T _value = value; public T Value => _value; }
        public sealed record Box<T>(T Value);
        public sealed class Status(int id) { public static readonly Status Open = new(1); public int Id { get; } = id; }
        public sealed class Level(int id)
        {
            public static Level Top { get; } = new(1);
            public int Id { get; } = id;
            public override bool Equals(object obj) => obj is Level other && other.Id == Id;
            public override int GetHashCode() => Id;
        }
        public sealed class Tag(string name)
        {
            readonly int _hash = HashCode.Combine(name, IGeneratedRow.Process);
            public string Name { get; } = name;
            public override bool Equals(object obj) => obj is Tag other && other.Name == Name;
            public override int GetHashCode() => _hash;
        }
        public sealed record Word(string Name)
        {
            public override int GetHashCode() => HashCode.Combine(Name, IGeneratedRow.Process);
        }

        """;

    int _variables;

    public GeneratedRow Next(string name)
    {
        List<Member> members = [.. Enumerable.Range(0, 1 + random.Next(4))
            .Select(number => random.Next(5) == 0 ? Pattern($"M{number}") : Ordinary($"M{number}"))];
        var source = new StringBuilder($"public sealed class {name} : IGeneratedRow\n{{\n")
            .AppendJoin('\n', members.Select(member => $"    {member.Declaration}"))
            .Append("\n    public void Fill() { ").AppendJoin(' ', members.Select(member => member.Fill))
            .Append(" }\n    public void Change() { ").AppendJoin(' ', members.Select(member => member.Change))
            .Append(" }\n    public string Observe() => string.Join(\"; \", new object[] { ")
            .AppendJoin(", ", members.Select(member => member.Observe)).Append(" });\n}\n");
        return new GeneratedRow(name, source.ToString(), [.. members.SelectMany(member => member.Suspects(name))]);
    }

    T OneOf<T>(params T[] choices) => choices[random.Next(choices.Length)];

    Member Ordinary(string name)
    {
        var shape = AnyShape(depth: random.Next(4));
        var (declaration, stored) = OneOf(
            ($"public {shape.Type} {name} {{ get; set; }}", name),
            ($"public {shape.Type} {name} {{ get; private set; }}", name),
            ($"public {shape.Type} {name};", name),
            ($"{shape.Type} _{name}; public {shape.Type} {name} {{ get => _{name}; set => _{name} = value; }}",
                $"_{name}"));
        return new Member(declaration, $"{name} = {shape.Value()};",
            random.Next(2) == 0 ? "" : $"{name} = {shape.Value()};", shape.Show(name),
            owner => shape.Suspect is null ? [] : [.. shape.Suspect.Split('|', StringSplitOptions.RemoveEmptyEntries),
                $"{owner}.{stored}"]);
    }

    // Members that depend on each other, or that have attributes of other libraries.
    Member Pattern(string name)
    {
        var list = $"public List<int> {name}List {{ get; }} = [];";
        var add = $"{name}List.Add({name}List.Count + 1);";
        var total = $"public int {name} => _{name} ??= {name}List.Sum();";
        var ignore = OneOf("NotMapped", "JsonIgnore");
        Member[] traps =
        [
            new($"public List<Counter> {name}All {{ get; }} = []; public Counter {name} {{ get; set; }}",
                $"{name}All.Add({name} = new Counter());", $"{name}All[0].Count++;", $"{name}.Count", Named),
            new($"public Label[] {name}All; public Label {name};", $"{name}All = [{name} = new Label(\"a\")];", "",
                $"Array.IndexOf({name}All, {name})", Named),
            new($"{list} public {OneOf("IReadOnlyList<int>", "IEnumerable<int>")} {name};",
                $"{name} = {name}List{OneOf("", ".AsReadOnly()")};", add, $"{name}.Count()", Named),
            new($"{list} int? _{name}; {total}", add, add, name, Named),
            new($"{list} int[] _{name}; public int[] {name} => _{name} ??= [.. {name}List];", add, add,
                $"{name}.Length", Named),
            new($"[{ignore}] public string {name} {{ get; set; }}", $"{name} = \"{Secret}\";", "", "0", Named),
        ];
        Member[] sound =
        [
            new($"public Money {name}; public Money {name}Too;", $"{name} = {name}Too = new Money(1, \"EUR\");",
                $"{name} = {name} with {{ Amount = {name}.Amount + 1 }};", $"{name} == {name}Too", _ => []),
            new($"{list} public IReadOnlyList<int> {name} => {name}List.AsReadOnly();", add, add, $"{name}.Count",
                _ => []),
            new($"{list} [NonSerialized] int? _{name}; {total}", add, add, name, _ => []),
            new($"{list} int? _{name}; {total}", add, $"{add} _{name} = null;", name, _ => []),
            new($"List<int> _{name}; public List<int> {name} => _{name} ??= [];", "", $"{name}.Add(1);",
                $"{name}.Count", _ => []),
            new($"[{ignore}, Stored] public string {name} {{ get; set; }}", $"{name} = \"hash\";", "", name, _ => []),
            new($"[{ignore}] [field: NonSerialized] public string {name} {{ get; set; }}", $"{name} = \"{Secret}\";",
                "", "0", _ => []),
        ];
        return OneOf(OneOf(traps, sound));

        string[] Named(string owner) => [$"{owner}.{name}", $"{owner}._{name}"];
    }

    Shape AnyShape(int depth)
    {
        if (depth == 0) return random.Next(10) == 0 ? Trap() : Leaf();
        var item = AnyShape(depth - 1);
        var (type, variable) = (item.Type, $"x{_variables++}");
        var sequence = OneOf($"List<{type}>", $"{type}[]", $"IReadOnlyList<{type}>", $"ImmutableArray<{type}>",
            $"ImmutableList<{type}>", $"IList<{type}>", $"Collection<{type}>", $"ICollection<{type}>");
        var made = OneOf($"Queue<{type}>", $"Stack<{type}>", $"LinkedList<{type}>", $"ReadOnlyCollection<{type}>");
        var map = OneOf($"Dictionary<int, {type}>", $"SortedDictionary<int, {type}>", $"SortedList<int, {type}>");
        var holder = OneOf("Owner", "Box");
        var named = item.Suspect is null ? null : $"{item.Suspect}|{holder}._value|{holder}.Value";
        return OneOf<Shape>(
            new(sequence, () => $"({sequence})[{Items()}]", Each, item.Suspect),
            new(made, () => $"new {made}(({type}[])[{Items()}])", Each, item.Suspect),
            new(map, () => $"new {map} {{ [2] = {item.Value()}, [1] = {item.Value()} }}",
                of => Each($"{of}.Values"), item.Suspect),
            new($"(int, {type})", () => $"(1, {item.Value()})", of => item.Show($"{of}.Item2"), item.Suspect),
            new($"{holder}<{type}>", () => random.Next(5) == 0 ? "null" : $"new {holder}<{type}>({item.Value()})",
                of => $"({of} is null ? \"null\" : {item.Show($"{of}.Value")})", named));

        string Items() => string.Join(", ", Enumerable.Range(0, random.Next(4)).Select(_ => item.Value()));

        string Each(string of) => $"(\"[\" + string.Join(\",\", {of}.Select({variable} => {item.Show(variable)})))";
    }

    Shape Leaf() => OneOf(
        Scalar("int", "0", "-1", "int.MaxValue"),
        Scalar("long?", "null", "long.MinValue"),
        Scalar("decimal", "0m", "10.00m", "decimal.MaxValue", "1m / 3"),
        Scalar("double", "-0.0", "0.1", "double.NaN", "double.Epsilon", "double.NegativeInfinity"),
        Scalar("bool", "true", "false"),
        Scalar("string", "null", "\"\"", "\"é\\\"\\0\\n\"", "\"\\ud800\""),
        Scalar("Guid", "Guid.Empty", "Guid.AllBitsSet"),
        Scalar("Color", "Color.Red", "Color.Green"),
        Scalar("Options", "(Options)0", "Options.Gift | Options.Express"),
        Scalar("TimeSpan", "TimeSpan.MinValue", "TimeSpan.FromTicks(1)"),
        Scalar("DateOnly", "DateOnly.MaxValue", "new DateOnly(2030, 1, 2)"),
        Scalar("Sku", "default(Sku)", "new Sku(7)"),
        Scalar("Payment", "null", "new Cash()", "new Card(\"1\")"),
        Scalar("Uri", "new Uri(\"https://example.org/a b\")", "new Uri(\"/a\", UriKind.Relative)"),
        Shown("DateTime", "{0}.ToString(\"O\")", "DateTime.UnixEpoch.AddTicks(1)", "DateTime.MaxValue"),
        Shown("DateTimeOffset", "{0}.ToString(\"O\")", "DateTimeOffset.UnixEpoch.ToLocalTime()"),
        Shown("byte[]", "Convert.ToHexString({0})", "new byte[0]", "new byte[] { 0, 255 }"),
        Shown("Money", "({0} + \"\" + ({0} == Money.Zero))", "Money.Zero", "new Money(2.50m, \"EUR\")"),
        Shown("Counter", "{0}.Count.ToString()", "new Counter { Count = 3 }"),
        Shown("HashSet<Word>", "{0}.Contains(new Word(\"a\")).ToString()", "new HashSet<Word> { new(\"a\") }"),
        Shown("HashSet<string>", "{0}.Contains(\"A\").ToString()", "new HashSet<string> { \"a\" }",
            "new HashSet<string>(StringComparer.OrdinalIgnoreCase) { \"a\" }"));

    Shape Trap() => OneOf(
        Shown("Status", "({0} == Status.Open).ToString()", "Status.Open") with { Suspect = "Status.Open" },
        Shown("Level", "({0} == Level.Top).ToString()", "Level.Top") with { Suspect = "Level.Top" },
        Shown("HashSet<Tag>", "{0}.Contains(new Tag(\"a\")).ToString()", "new HashSet<Tag> { new(\"a\") }")
            with { Suspect = "Tag._hash" },
        Shown("DateTime", "{0}.Ticks.ToString()", "new DateTime(2030, 1, 2, 0, 0, 0, DateTimeKind.Local)")
            with { Suspect = "" });

    Shape Scalar(string type, params string[] values) => Shown(type, "((object){0} ?? \"null\").ToString()", values);

    Shape Shown(string type, string show, params string[] values) =>
        new(type, () => OneOf(values), of => show.Replace("{0}", of, StringComparison.Ordinal), Suspect: null);

    /// <param name="Type">A type in C#.</param>
    /// <param name="Value">Gives an expression of the type.</param>
    /// <param name="Show">Turns such an expression into one that describes its value.</param>
    /// <param name="Suspect">Null if it must be accepted; else its own members that may be named, between bars.</param>
    sealed record Shape(string Type, Func<string> Value, Func<string, string> Show, string? Suspect);

    sealed record Member(string Declaration, string Fill, string Change, string Observe,
        Func<string, string[]> Suspects);
}
