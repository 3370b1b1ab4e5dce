namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>A row whose getters assign its fields.</summary>
public sealed class Post
{
    HashSet<string>? _tags;

    [Stored]
    int? _length;

    [Stored]
    int _views;

    public string Text { get; set; } = "text";

    public List<Post> Replies { get; init; } = [];

    public HashSet<string> Tags => _tags ??= [];

    public int Length => _length ??= Text.Length;

    public int NextView => ++_views;
}
