using System.Runtime.Serialization;

namespace AkkaRaft.Simulation.Tests.Reads;

public sealed record Pin(string Text);

public sealed record Look;

public sealed record Study;

public sealed record Sample(string Name);

public sealed record Echo(List<int> Numbers);

public sealed record Padding
{
    public int Length { get; set; }
}

public sealed record Note(string Text, int? Stars = null, Note? Next = null, DateTime At = default);

public sealed record Scribble
{
    public string Text { get; set; } = "";
}

public sealed record Framed(Scribble Inside);

public sealed record Cached(int Stored, [field: NonSerialized] int Forgotten);

public sealed record Checked(int Number)
{
    [OnDeserialized]
    void Check(StreamingContext context) => ArgumentOutOfRangeException.ThrowIfNegative(Number);
}

/// <summary>One text, and queries that return the same object at each call.</summary>
internal class Board : TransactionalStateMachine
{
    public static readonly IReadOnlyDictionary<string, object> Samples = new Dictionary<string, object>
    {
        ["record"] = new Note("a", 3, new Note("b")),
        ["text"] = "a",
        ["mutable"] = new Scribble(),
        ["mutable inside"] = new Framed(new Scribble()),
        ["list"] = new List<int> { 1 },
        ["local time"] = new Note("a", At: DateTime.UnixEpoch.ToLocalTime()),
        ["field that is not stored"] = new Cached(1, 2),
        ["callback"] = new Checked(1),
        ["too large"] = new Note(new string('x', 40 << 20)),
    };

    public Board(bool isNext = false)
    {
        var text = Cell("text", "");
        Command((Pin pin) => { text.Value = pin.Text; });
        Query((Look _) => text.Value);
        LongQuery((Study _) => text.Value);
        Query<Sample>(sample => Samples[sample.Name]);
        Query((Echo echo) => echo.Numbers);
        Query((Padding padding) => new string('x', padding.Length));
        if (isNext) Command((Note note) => { text.Value = note.Text; });
    }
}

/// <summary>Another build with the same types.</summary>
internal sealed class FixedBoard : Board;
