using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class TrackedTableProperties : CodecTest
{
    enum Kind { Read, Change, Scan, ChangeHeld, Put, WriteBack, Remove, Move, Clear, Throw }

    readonly record struct Step(Kind Kind, int Key, int Seed);

    static readonly Gen<Step> Steps = Gen.Select(
        Gen.Frequency((3, Gen.Const(Kind.Change)), (2, Gen.Const(Kind.Put)), (6, Gen.Enum<Kind>())),
        Gen.Int[0, 3], Gen.Int[0, 1_000_000], (kind, key, seed) => new Step(kind, key, seed));

    [Fact]
    public void A_tracked_table_behaves_like_a_dictionary_of_objects() => Steps.Array[1, 6].Array[1, 25].Sample(run =>
    {
        var build = new BareBuild<Part>(ActorSystem, part => part.Id, typeof(SpecialPart));
        var (table, model) = (build.Tracked, new SortedDictionary<int, Part>());
        foreach (var steps in run)
        {
            void OnTable() => Take(steps, table, part => table[part.Id] = part, key => table.Remove(key), table.Clear);
            if (steps.Any(step => step.Kind == Kind.Throw))
            {
                build.Fail(OnTable).ShouldContain("on purpose");
            }
            else
            {
                var before = TextsOf(model);
                Take(steps, model, part => model[part.Id] = part, key => model.Remove(key), model.Clear);
                var writes = build.Run(OnTable);
                if (steps.All(step => step.Kind < Kind.Put)) writes.ShouldBe(TextsOf(model).Except(before).Count());
            }

            TextsOf(table).ShouldBe(TextsOf(model));
        }
    }, iter: 300);

    static string[] TextsOf(IReadOnlyDictionary<int, Part> rows) => [.. rows.Select(row => $"{row}")];

    static void Take(Step[] steps, IReadOnlyDictionary<int, Part> rows, Action<Part> put, Action<int> remove,
        Action clear)
    {
        // It also has the objects whose rows were removed since.
        List<Part> held = [];

        // A table refuses a change of an object that another one has replaced, which a dictionary would ignore.
        void Replace(Part part)
        {
            held.RemoveAll(one => one.Id == part.Id && one != part);
            put(part);
        }

        foreach (var (kind, key, seed) in steps)
        {
            var random = new Random(seed);
            var part = kind == Kind.Put ? Part.Generate(random, key, depth: 3) : rows.GetValueOrDefault(key);
            if (part is not null) held.Add(part);
            switch (kind)
            {
                case Kind.Change:
                    part?.Change(random);
                    break;
                case Kind.Scan or Kind.ChangeHeld:
                    foreach (var one in kind == Kind.Scan ? rows.Values : held) one.Change(random);
                    break;
                case Kind.Put or Kind.WriteBack when part is not null:
                    Replace(part);
                    break;
                case Kind.Remove:
                    remove(key);
                    break;
                case Kind.Move when part is not null:
                    remove(key);
                    part.Id = random.Next(4);
                    Replace(part);
                    break;
                case Kind.Clear:
                    clear();
                    break;
                case Kind.Throw:
                    throw new InvalidOperationException("on purpose");
            }
        }
    }

    public class Part
    {
        readonly List<Part> _children = [];
        readonly Dictionary<int, Part> _named = [];
        readonly byte[] _bytes = new byte[2];
        (int Count, string? Text) _pair;
        SortedSet<int>? _set;
        Uri? _converted;

        public int Id { get; set; }

        internal static Part Generate(Random random, int id, int depth)
        {
            var part = random.Next(3) == 0 ? new SpecialPart { Id = id } : new Part { Id = id };
            for (var i = random.Next(depth); i > 0; i--) part._children.Add(Generate(random, i, depth - 1));
            return part;
        }

        internal void Change(Random random)
        {
            var (number, inner) = (random.Next(3), _children.Concat(_named.Values).ToList());
            Action[] changes =
            [
                () => _pair.Count = number, () => _pair.Text = number == 0 ? null : $"\"{number}",
                () => _bytes[number % 2] ^= 1, () => (_set ??= []).Add(number), () => _children.Reverse(),
                () => _children.Add(Generate(random, number, 2)), () => _children.RemoveAll(one => one.Id == number),
                () => _named[number] = Generate(random, number, 2), () => _named.Clear(),
                () => _converted = number == 0 ? new Uri("urn:a") : null,
            ];
            if (inner.Count > 0 && random.Next(2) == 0) inner[random.Next(inner.Count)].Change(random);
            else changes[random.Next(changes.Length)]();
        }

        public override string ToString() => $"{GetType().Name}({Id} {_pair} {Convert.ToHexString(_bytes)} "
            + $"{_converted} [{string.Join(',', _set ?? [])}] [{string.Join(',', _children)}] {string.Concat(_named)})";
    }

    public sealed class SpecialPart : Part;
}
