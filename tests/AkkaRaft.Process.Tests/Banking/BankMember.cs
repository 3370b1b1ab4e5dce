using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Banking;

/// <summary>One process of samples/Ledger, and what it has printed.</summary>
internal sealed class BankMember
{
    volatile string _members = "";

    public BankMember(ProcessStartInfo start) => Process = ChildProcess.Start(start, onOutput: Read);

    public ChildProcess Process { get; }

    /// <summary>The incarnations that it sees as up in Akka.Cluster.</summary>
    public string Members => _members;

    /// <summary>The last balance that it has confirmed for each account.</summary>
    public ConcurrentDictionary<string, long> Balances { get; } = [];

    void Read(string line)
    {
        switch (line.Split(' '))
        {
            case ["up", var members]:
                _members = members;
                break;
            case ["confirmed", var account, var balance]:
                Balances[account] = long.Parse(balance, CultureInfo.InvariantCulture);
                break;
        }
    }
}
