namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The handlers of <see cref="Bank"/> on dictionaries.</summary>
internal sealed class BankFloor : IDictionaryHandlers
{
    readonly Dictionary<int, Branch> _branches = [];
    readonly Dictionary<int, Teller> _tellers = [];
    readonly Dictionary<int, Account> _accounts = [];
    readonly Dictionary<int, Booking> _history = [];

    public void Load(object command)
    {
        if (command is OpenBranch branch)
        {
            _branches[branch.Id] = new(0, null);
            foreach (var id in branch.TellerIds()) _tellers[id] = new(branch.Id, 0, null);
        }
        else
        {
            foreach (var (id, account) in ((OpenAccounts)command).Rows()) _accounts[id] = account;
        }
    }

    public object Handle(object request, DateTimeOffset time)
    {
        var c = (Deposit)request;
        var account = _accounts.Update(c.AccountId, a => a with { Balance = a.Balance + c.Delta });
        _tellers.Update(c.TellerId, t => t with { Balance = t.Balance + c.Delta });
        _branches.Update(c.BranchId, b => b with { Balance = b.Balance + c.Delta });
        _history[_history.Count + 1] = new(c.TellerId, c.BranchId, c.AccountId, c.Delta, time, null);
        return account.Balance;
    }
}
