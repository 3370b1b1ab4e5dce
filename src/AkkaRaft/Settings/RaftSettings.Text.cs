namespace AkkaRaft;

public sealed partial class RaftSettings
{
    /// <summary>The node and its group, for logs.</summary>
    public override string ToString() => $"node {NodeId} of group {GroupId} in cluster {ClusterId}: "
        + (Members.Count > 0 ? $"members {string.Join(", ", Members)}" : Join ? "waits to be added" : "no members")
        + (AutoJoin ? "; auto-join" : "")
        + (DataDir.Length > 0 ? $"; data-dir {DataDir}" : "")
        + (JournalPluginId.Length > 0 ? $"; journal {JournalPluginId}" : "");
}
