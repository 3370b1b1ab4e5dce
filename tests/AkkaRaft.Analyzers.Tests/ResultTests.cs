using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class ResultTests
{
    [Theory]
    [InlineData("Command<Do>([|c => _all = _all.Add(c.Number)|]);")]
    [InlineData("Command([|(Do c) => _all = _all.Add(c.Number)|]);")]
    [InlineData("Command<Do>(c => { _all = _all.Add(c.Number); });")]
    [InlineData("Command<Do, ImmutableList<int>>(c => _all = _all.Add(c.Number));")]
    [InlineData("Command<Do>(c => _sum += c.Number);")]
    [InlineData("Command<Do>(c => _rows[c.Text] = new Account());")]
    public Task State_returned_by_accident(string constructor) => Snippet.ShouldReport("AKR008", WithFields(constructor,
        "ImmutableList<int> _all = []; long _sum; readonly Dictionary<string, Account> _rows = [];"));

    [Theory]
    [InlineData("Command((Typed c) => [|c.Text()|]);")]
    [InlineData("Command<Typed>(c => [|c.Number * 0.5|]);")]
    [InlineData("Command<Typed>(c => { if (c.Number < 0) return [|null|]; return c is { } ? 1L : [|true|]; });")]
    [InlineData("Command<Typed, string>([|c => c.Text()|]);")]
    [InlineData("Command<Typed>(c => c.Number); Command<Typed, int>(c => c.Number, since: 2);")]
    [InlineData("Command<Typed>([|c => { Use(c); }|]);")]
    [InlineData("Command<Typed>(Handle); string Handle(Typed c) => [|c.Text()|];")]
    [InlineData("Query<TypedAsk>(q => [|1|]);")]
    [InlineData("Command((Typed c) => 1L + c.Number); Query((TypedAsk q) => (string?)null);")]
    [InlineData("Command<Typed, long>(c => c.Number); Query<TypedAsk>(q => null);")]
    [InlineData("Command<Typed>(c => c.Number > 0 ? 1 : c.Number < 0 ? 2L : throw new Exception());")]
    [InlineData("Command<Typed>(c => c.Number switch { 0 => 0, _ => 1L }); Query<TypedAsk>(q => new object());")]
    public Task The_result_of_a_handler(string constructor) => Snippet.ShouldReport("AKR012",
        WithFields(constructor) + """ static class Texts { public static string Text(this Typed c) => ""; }""");

    [Theory]
    [InlineData("group.Propose<[|int|]>(new Typed(1)); group.Client.ProposeDetailed<[|string|]>(new Typed(1));")]
    [InlineData("raft.Query<[|int|]>(new TypedAsk()); IRaftCommand<long> c = new Typed(1); raft.Propose<[|bool|]>(c);")]
    [InlineData("group.Propose<long>(new Typed(1)); group.Propose<long?>(new Typed(1)); raft.Query(new TypedAsk());")]
    [InlineData("group.Propose<object>(new Typed(1)); raft.Query<string>(new TypedAsk());")]
    [InlineData("raft.Query<int>(new Ask(\"\"));")]
    [InlineData("Task<T> Send<T>(Typed c) => group.Propose<T>(c);")]
    public Task The_type_that_a_caller_asks_for(string body) => Snippet.ShouldReport("AKR012",
        WithFields("", $"static void Call(RaftGroup group, AkkaRaft.Hosting.IRaft<Machine> raft) {{ {body} }}"));
}
