namespace AkkaRaft.Analyzers.Tests;

/// <summary>The source of small state machines, around the lines that a test is about.</summary>
internal static class Machines
{
    const string Types = """
        public sealed record Do(string Text, int Number, decimal Price, DateTime When, IActorRef Actor);
        public sealed record Ask(string Text);
        public sealed record Typed(int Number) : IRaftCommand<long>;
        public sealed record TypedAsk : IRaftQuery<string?>;
        public sealed record Wallet(string Id, string Owner, int Balance);
        public sealed record Changed(Account Account);

        public sealed class Account
        {
            public string Id { get; set; } = "";
            public int Balance { get; set; }
            public List<string> Notes { get; } = [];
            public bool IsEmpty() => Balance == 0;
            public void Deposit(int amount) => Balance += amount;
        }
        """;

    /// <summary>A machine with fields whose handler of <c>Do c</c> has this body.</summary>
    public static string Handling(string body, string members = "") => WithFields(Registering(body), members);

    public static string HandlingWithTables(string body, string members = "") => WithTables(Registering(body), members);

    public static string InTransaction(string body, string members = "") => Transactional(Registering(body), members);

    public static string WithFields(string constructor, string members = "") =>
        Machine("RaftStateMachine", constructor, members);

    public static string WithTables(string constructor, string members = "") =>
        TableMachine("TableStateMachine", constructor, members);

    public static string Transactional(string constructor, string members = "") =>
        TableMachine("TransactionalStateMachine", constructor, members);

    static string TableMachine(string baseClass, string constructor, string members) => Machine(baseClass,
        $"""
        _accounts = Table<string, Account>("accounts");
        _wallets = Table<string, Wallet>("wallets");
        _sums = Table<string, int>("sums");
        _feed = ChangeFeed<object>("feed");
        _mail = Outbox<Changed>();
        _total = Cell("total", 0L);
        _main = Cell("main", new Account());
        {constructor}
        """,
        $"""
        readonly Table<string, Account> _accounts;
        readonly Table<string, Wallet> _wallets;
        readonly Table<string, int> _sums;
        readonly ChangeFeed<object> _feed;
        readonly Outbox<Changed> _mail;
        readonly Cell<long> _total;
        readonly Cell<Account> _main;
        {members}
        """);

    static string Registering(string body) => $$"""Command<Do>(c => { {{body}} });""";

    static string Machine(string baseClass, string constructor, string members) => $$"""
        public sealed class Machine : {{baseClass}}
        {
            public Machine()
            {
                {{constructor}}
            }

            {{members}}

            static void Use(object? value) { }
        }

        {{Types}}
        """;
}
