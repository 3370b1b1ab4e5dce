using System.Text;
using System.Text.Json;
using Akka.Actor;
using Akka.Serialization;
using AkkaRaft;

public sealed record Put(string Article, int Pieces);

public sealed record Shelf(IReadOnlyDictionary<string, int> Pieces);

public sealed class ShelfSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public override int Identifier => 1001;   // unique, above 100, and never changed

    public override string Manifest(object o) => o switch
    {
        Put => "put-2",
        Shelf => "shelf",
        _ => throw new ArgumentException($"{o.GetType()} has another serializer."),
    };

    public override byte[] ToBinary(object o) => JsonSerializer.SerializeToUtf8Bytes(o, o.GetType());

    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        "put-2" => JsonSerializer.Deserialize<Put>(bytes)!,
        "put" => new Put(Encoding.UTF8.GetString(bytes), 1),   // the first version wrote the name alone
        "shelf" => JsonSerializer.Deserialize<Shelf>(bytes)!,
        _ => throw new ArgumentException($"\"{manifest}\" was written by a later version."),
    };
}

public sealed class ShelfMachine : RaftStateMachine
{
    readonly Dictionary<string, int> _pieces = [];

    public ShelfMachine()
    {
        Command<Put>(put => _pieces[put.Article] = put.Pieces);
        Query<string>(article => _pieces.GetValueOrDefault(article));
        Snapshot(() => new Shelf(new Dictionary<string, int>(_pieces)), Restore);
    }

    void Restore(Shelf shelf)
    {
        _pieces.Clear();
        foreach (var (article, pieces) in shelf.Pieces) _pieces.Add(article, pieces);
    }
}
