namespace AkkaRaft.Node;

/// <summary>Reports the core's steps to metrics, traces, the observer and the event stream.</summary>
internal sealed class NodeTelemetry(NodeContext context, RaftCore core, MembershipEvents membership)
{
    public void Start()
    {
        membership.Start(core.State);
        context.Options.Observer?.Joined(core);
    }

    public void OnStepped(Input input, IReadOnlyList<Effect> effects)
    {
        context.Metrics.Stepped(core.State);
        context.Traced.Committed(core.State.CommitIndex);
        context.Options.Observer?.Stepped(core, input, effects);
    }

    public void ReportConfiguration() => membership.ReportConfiguration(core.State);

    public void OnTick()
    {
        context.Metrics.Sample(core.State);
        context.Options.Activity.FlushOutcomes(context.Now.Utc);
        membership.ReportFormat(core.State);
    }
}
