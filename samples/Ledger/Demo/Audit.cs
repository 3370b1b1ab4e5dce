using System.Globalization;

namespace AkkaRaft.Samples.Ledger.Demo;

/// <summary>Checks what the processes print. Thread-safe.</summary>
internal sealed class Audit
{
    readonly Lock _lock = new();
    readonly HashSet<(string Account, long Balance)> _confirmed = [];
    readonly Dictionary<(string Kind, int Node, string Account), long> _last = [];

    /// <summary>The first violation found, or null.</summary>
    public string? Fault { get; private set; }

    public void Read(int node, string line)
    {
        if (line.Split(' ') is not [var kind, var account, var text]
            || !long.TryParse(text, CultureInfo.InvariantCulture, out var balance)) return;
        lock (_lock)
        {
            // Each deposit raises the balance, so one that is confirmed twice shows a lost event.
            if (kind == "confirmed" && !_confirmed.Add((account, balance)))
                Fault ??= $"The balance {balance} of {account} was confirmed twice.";
            if (kind == "wrong") Fault ??= $"The projection on node {node} has the wrong sum {balance} for {account}.";
            _last[(kind, node, account)] = balance;
        }
    }

    /// <summary>The highest balance of each account that any process has printed.</summary>
    public Dictionary<string, long> Balances()
    {
        lock (_lock)
        {
            return Teller.Accounts.ToDictionary(account => account, account =>
                _last.Where(one => one.Key.Account == account).Select(one => one.Value).DefaultIfEmpty().Max());
        }
    }

    /// <summary>Whether a node's teller and projection have both passed these balances.</summary>
    public bool HasPassed(int node, Dictionary<string, long> balances)
    {
        lock (_lock)
        {
            return balances.All(one => _last.GetValueOrDefault(("confirmed", node, one.Key)) > one.Value
                && _last.GetValueOrDefault(("projected", node, one.Key)) > one.Value);
        }
    }
}
