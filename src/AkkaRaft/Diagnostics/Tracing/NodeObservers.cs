using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Diagnostics;

/// <summary>Calls several observers in order.</summary>
internal sealed class NodeObservers(INodeObserver[] all) : INodeObserver
{
    /// <summary>Combines the observers that are not null; null if there are none.</summary>
    public static INodeObserver? Of(params IEnumerable<INodeObserver?> observers)
    {
        INodeObserver[] all = [.. observers.OfType<INodeObserver>()];
        return all.Length switch { 0 => null, 1 => all[0], _ => new NodeObservers(all) };
    }

    public void Joined(RaftCore core)
    {
        foreach (var each in all) each.Joined(core);
    }

    public void Stored(AppendToLog stored)
    {
        foreach (var each in all) each.Stored(stored);
    }

    public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
    {
        foreach (var each in all) each.Stepped(core, input, effects);
    }

    public void Left()
    {
        foreach (var each in all) each.Left();
    }

    public void MachineOpened(IActorRef machine)
    {
        foreach (var each in all) each.MachineOpened(machine);
    }

    public void Applied(LogEntry entry, object? result)
    {
        foreach (var each in all) each.Applied(entry, result);
    }

    public void Restored(EntryId last)
    {
        foreach (var each in all) each.Restored(last);
    }

    public void HandlerRuns(CommandEntry entry)
    {
        foreach (var each in all) each.HandlerRuns(entry);
    }

    public void Rebalances(NodeId target)
    {
        foreach (var each in all) each.Rebalances(target);
    }

    public void QueryRuns()
    {
        foreach (var each in all) each.QueryRuns();
    }

    public void Reads(string reader, FrozenView? view = null)
    {
        foreach (var each in all) each.Reads(reader, view);
    }

    public void HandlerFound(bool isCommand)
    {
        foreach (var each in all) each.HandlerFound(isCommand);
    }

    public void RunBegins(HandlerRun run)
    {
        foreach (var each in all) each.RunBegins(run);
    }

    public void EvaluationBegins()
    {
        foreach (var each in all) each.EvaluationBegins();
    }

    public void Evaluated(EntryId entry, Proposal proposal, Payload transaction)
    {
        foreach (var each in all) each.Evaluated(entry, proposal, transaction);
    }

    public void StepsEvaluated(AgreementEntry entry)
    {
        foreach (var each in all) each.StepsEvaluated(entry);
    }

    public void EvaluationEnded()
    {
        foreach (var each in all) each.EvaluationEnded();
    }

    public void HandlerEvaluated(CommandEntry entry)
    {
        foreach (var each in all) each.HandlerEvaluated(entry);
    }

    public void HandlerReturns(CommandEntry entry)
    {
        foreach (var each in all) each.HandlerReturns(entry);
    }
}
