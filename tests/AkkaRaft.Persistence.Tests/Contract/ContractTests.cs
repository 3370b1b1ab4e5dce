namespace AkkaRaft.Persistence.Tests.Contract;

internal static class Contracts
{
    static readonly Dictionary<string, Func<IPlugins, Task>> Rules =
        new([.. JournalContract.Rules, .. SnapshotContract.Rules, .. QueryContract.Rules]);

    public static TheoryData<string> Names => [.. Rules.Keys];

    public static Task Check(IPlugins plugins, string rule) => Rules[rule](plugins);
}

public sealed class RaftContractTests(RaftPlugins plugins) : IClassFixture<RaftPlugins>
{
    [Theory, MemberData(nameof(Contracts.Names), MemberType = typeof(Contracts))]
    public Task Holds(string rule) => Contracts.Check(plugins, rule);
}

/// <summary>Shows that the rules are the real contract, and not a description of our plug-ins.</summary>
[Collection(nameof(SqlPlugins))]
public sealed class SqlContractTests(SqlPlugins plugins)
{
    [TheoryWith(Needs.PostgreSql), MemberData(nameof(Contracts.Names), MemberType = typeof(Contracts)), Slow]
    public Task Holds(string rule) => Contracts.Check(plugins, rule);
}
