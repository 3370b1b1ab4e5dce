using System.Runtime.CompilerServices;
using Microsoft.Extensions.Options;

namespace AkkaRaft.Process.Tests.Transactional;

public sealed record Pay(int Number, decimal Amount) : IRaftCommand<Receipt>;

public sealed record Receipt(int Number, Guid Id, DateTime At, string Branch, decimal Fee, decimal FeesSoFar);

public sealed record ReceiptsFrom(int Number) : IRaftQuery<Receipt[]>;

public sealed record Audit : IRaftCommand<int>;

public sealed record ScheduleAudit(string Timer) : IRaftCommand<bool>;

public sealed record CountAudits : IRaftQuery<int>;

public sealed class BranchOptions
{
    public string Name { get; set; } = "";
}

/// <summary>What both builds of the machine have in common.</summary>
public abstract class Payments : TransactionalStateMachine
{
    protected Payments()
    {
        (Receipts, Fees, Audits) = (Table<int, Receipt>("receipts"), Cell("fees", 0m), Cell("audits", 0));
        Command((ScheduleAudit schedule) =>
        {
            After(TimeSpan.FromMilliseconds(100), schedule.Timer, new Audit());
            return true;
        });
        Query((ReceiptsFrom from) => Receipts.After(from.Number - 1).Take(100).Select(row => row.Value).ToArray());
        Query((CountAudits _) => Audits.Value);
    }

    protected Table<int, Receipt> Receipts { get; }

    protected Cell<decimal> Fees { get; }

    protected Cell<int> Audits { get; }
}

/// <summary>Charges 1 %. Its audit overflows the stack.</summary>
public sealed class FirstPayments : Payments
{
    public FirstPayments(IOptions<BranchOptions> branch)
    {
        Command((Pay pay) => Receipts[pay.Number] = new Receipt(pay.Number, Guid.NewGuid(), DateTime.UtcNow,
            branch.Value.Name, pay.Amount / 100, Fees.Value += pay.Amount / 100));
        Command((Audit _) => Audits.Value += Descend(0));
    }

    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.NoOptimization)]
    static int Descend(int depth) => Descend(depth + 1) + 1;
}

/// <summary>The same machine after an edit, without a version: it charges 2 %, and its audit returns.</summary>
public sealed class EditedPayments : Payments
{
    public EditedPayments(IOptions<BranchOptions> branch)
    {
        Command((Pay pay) => Receipts[pay.Number] = new Receipt(pay.Number, Guid.NewGuid(), DateTime.UtcNow,
            branch.Value.Name, pay.Amount / 50, Fees.Value += pay.Amount / 50));
        Command((Audit _) => ++Audits.Value);
    }
}
