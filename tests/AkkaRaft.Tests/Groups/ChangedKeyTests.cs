namespace AkkaRaft.Tests.Groups;

/// <summary>Deployments of a build in which the type of a table's keys has changed.</summary>
public sealed class ChangedKeyTests
{
    const string OnDisk = "akka.raft.table-store = disk";

    enum Currency { Eur, Usd }

    enum Inserted { Eur, Jpy, Usd }

    enum Replaced { Eur, Jpy }

    enum Extended { Eur, [Formerly("Usd")] Dollar, Jpy }

    enum ExtendedOtherwise { Eur, Dollar, Chf, Jpy }

    [Theory, InlineData(""), InlineData(OnDisk), Slow]
    public async Task A_renumbered_enum_is_refused_before_the_first_snapshot(string settings)
    {
        await using var group = new DeployedGroup(1, settings);
        await DepositWithoutSnapshot(await group.Deploy(1, Build(Currency.Usd)));

        (await Refusal(group, Build(Inserted.Usd))).ShouldContain("Usd = 1");

        (await DepositWith(group, Build(Currency.Usd))).ShouldBe(200);
    }

    [Fact]
    public async Task A_new_name_for_an_enum_s_number_is_refused_in_a_deterministic_group()
    {
        await using var group = new DeployedGroup(1);
        await (await group.Deploy(1, () => new DeterministicWallet<Currency>())).Propose(new AddBallast(1));

        (await Refusal(group, () => new DeterministicWallet<Replaced>())).ShouldContain("[Formerly(\"Usd\")]");
    }

    [Fact]
    public async Task An_enum_may_gain_and_rename_members_whose_numbers_are_then_fixed_too()
    {
        await using var group = new DeployedGroup(1);
        await DepositWith(group, Build(Currency.Usd));

        (await DepositWith(group, Build(Extended.Dollar))).ShouldBe(200);
        (await DepositWith(group, Build(Currency.Usd))).ShouldBe(300);

        (await Refusal(group, Build(ExtendedOtherwise.Dollar))).ShouldContain("Jpy = 2");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_changed_key_of_an_empty_table_is_refused(bool isTransactional)
    {
        await using var group = new DeployedGroup(1);
        var node = await group.Deploy(1, isTransactional ? Build(1) : () => new DeterministicWallet<int>());
        await node.Propose(new AddBallast(1));

        (await Refusal(group, isTransactional ? Build("1") : () => new DeterministicWallet<string>()))
            .ShouldContain("keys of Int32");
    }

    /// <summary>Node 2 starts without data, so nothing can refuse it. Every commit needs both nodes.</summary>
    [Fact, Slow]
    public async Task A_running_node_with_other_keys_stores_the_rows_and_never_uses_them()
    {
        await using var group = new DeployedGroup(2);
        var first = await group.Deploy(1, Build(1));
        // Node 2 does not campaign by itself, but votes at once if node 1 has to be elected again.
        var second = await group.Deploy(2, Build("1"), change: own => own
            .WithElectionTimeoutMax(TimeSpan.FromSeconds(90)).WithElectionPriority(0));
        await first.Propose(new Deposit());

        await group.Cluster.Lead(2);

        (await Should.ThrowAsync<CommandFailedException>(second.Propose(new Deposit())))
            .Message.ShouldContain("keys of Int32");
        await group.Deploy(2, Build(1));
        await group.Cluster.Lead(2);
        (await first.Propose(new Deposit())).ShouldBe(200);
    }

    [Theory, InlineData(""), InlineData(OnDisk), Slow]
    public async Task A_renamed_member_of_a_key_works_in_both_builds(string settings)
    {
        await using var group = new DeployedGroup(2, settings);
        await group.Deploy(2, Build(new Id(7)));
        await DepositWith(group, Build(new Id(7)));

        var renamed = await group.Deploy(1, Build(new RenamedId(7)));
        await renamed.WhenReady;
        await group.Cluster.Lead(1);
        (await renamed.Propose(new Deposit())).ShouldBe(200);
        await group.Cluster.Lead(2);

        (await DepositWith(group, Build(new Id(7)))).ShouldBe(300);
    }

    [Fact]
    public async Task A_former_name_is_needed_only_until_the_group_has_recorded_the_new_one()
    {
        await using var group = new DeployedGroup(1);
        await DepositWith(group, Build(new Id(7)));
        (await Refusal(group, Build(new FinalId(7)))).ShouldContain("[Formerly]");

        await DepositWith(group, Build(new RenamedId(7)));

        (await DepositWith(group, Build(new FinalId(7)))).ShouldBe(300);
    }

    [Fact, Slow]
    public async Task A_node_joins_a_deterministic_group_after_a_former_name_was_removed()
    {
        await using var cluster = new LocalCluster(2, more: "akka.raft.client.request-timeout = 60s");
        await Use<Id>();
        await cluster.Stop(1);
        await Use<RenamedId>();
        await cluster.Stop(1);
        await Use<FinalId>();

        var joining = cluster.Start<DeterministicWallet<FinalId>>(2, own => own.WithMembers().WithJoin(true));
        await cluster.Groups[1].Client.AddMember(RaftMember.Parse($"2={cluster.AddressOf(2)}"), learner: true);

        var applied = (await cluster.Groups[1].GetStatus()).AppliedIndex;
        await Eventually.Holds("node 2 catches up", async () => (await joining.GetStatus()).AppliedIndex >= applied);

        async Task Use<TKey>() where TKey : notnull =>
            await cluster.Start<DeterministicWallet<TKey>>(1, own => own.WithMembers(own.Members[0]))
                .Propose(new AddBallast(1));
    }

    [Fact]
    public async Task The_name_of_a_dropped_table_is_free_for_other_keys()
    {
        await using var group = new DeployedGroup(1, DeployedGroup.AnySchema);
        await DepositWith(group, Build(1));

        await DepositWith(group, () => new Wallet<int>(1, "other", step: wallet => wallet.Drop()));

        (await DepositWith(group, () => new Wallet<string>("1", step: _ => { }))).ShouldBe(100);
    }

    [Fact]
    public async Task Renaming_a_table_does_not_hide_a_renumbered_enum()
    {
        await using var group = new DeployedGroup(1);
        await DepositWith(group, Build(Currency.Usd));

        (await Should.ThrowAsync<CommandFailedException>(DepositWith(group, Renaming(Inserted.Usd))))
            .Message.ShouldContain("Usd = 1");

        (await DepositWith(group, Renaming(Currency.Usd))).ShouldBe(200);

        static Func<RaftStateMachine> Renaming<TKey>(TKey key) where TKey : notnull =>
            () => new Wallet<TKey>(key, "other", step: wallet => wallet.Rename());
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_new_table_whose_key_has_its_own_equality_is_refused(bool isNewGroup)
    {
        await using var group = new DeployedGroup(1);
        if (!isNewGroup) await DepositWith(group, () => new Wallet<int>(1, "other"));

        (await Refusal(group, Build((1, new Mail("Ann"))))).ShouldContain("Mail, which has its own Equals");
    }

    [Fact]
    public async Task An_existing_table_is_refused_while_its_key_has_its_own_equality()
    {
        await using var group = new DeployedGroup(1);
        await DepositWith(group, Build(new PlainMail("Ann")));

        (await Refusal(group, Build(new Mail("Ann")))).ShouldContain("its own Equals");

        (await DepositWith(group, Build(new PlainMail("Ann")))).ShouldBe(200);
    }

    static Func<RaftStateMachine> Build<TKey>(TKey key) where TKey : notnull => () => new Wallet<TKey>(key);

    static async Task<int> DepositWith(DeployedGroup group, Func<RaftStateMachine> build)
    {
        var node = await group.Deploy(1, build);
        await node.WhenReady;
        return await node.Propose(new Deposit());
    }

    // A clean stop takes a snapshot only of tables up to 16 MiB.
    static async Task DepositWithoutSnapshot(RaftGroup node)
    {
        await node.Propose(new Deposit());
        for (var i = 0; i < 17; i++) await node.Propose(new AddBallast(1 << 20));
    }

    static async Task<string> Refusal(DeployedGroup group, Func<RaftStateMachine> build) =>
        (await Should.ThrowAsync<RaftNodeException>((await group.Deploy(1, build)).WhenReady)).Message;

    public sealed record Deposit : IRaftCommand<int>;

    public sealed record AddBallast(int Bytes) : IRaftCommand<bool>;

    readonly record struct Id(int Value);

    readonly record struct RenamedId([Formerly("Value")] int Number);

    readonly record struct FinalId(int Number);

    sealed record PlainMail(string Value);

    sealed record Mail(string Value)
    {
        public bool Equals(Mail? other) => StringComparer.OrdinalIgnoreCase.Equals(Value, other?.Value);

        public override int GetHashCode() => StringComparer.OrdinalIgnoreCase.GetHashCode(Value);
    }

    sealed class Wallet<TKey> : TransactionalStateMachine where TKey : notnull
    {
        public Wallet(TKey key, string name = "amounts", Action<Wallet<TKey>>? step = null)
        {
            var (amounts, ballast) = (Table<TKey, int>(name), Table<int, byte[]>("ballast"));
            if (step is not null) Migration(2, () => step(this));
            Command((Deposit _) => amounts[key] = amounts.GetValueOrDefault(key) + 100);
            Command((AddBallast add) => ballast.TryAdd(ballast.Count, new byte[add.Bytes]));
        }

        public void Drop() => DropTable("amounts");

        public void Rename() => RenameTable("amounts", "other");
    }

    sealed class DeterministicWallet<TKey> : TableStateMachine where TKey : notnull
    {
        public DeterministicWallet()
        {
            var amounts = Table<TKey, int>("amounts");
            Command((AddBallast _) => amounts.Count > 0);
        }
    }
}
