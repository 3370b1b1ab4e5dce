using System.Collections.Frozen;

namespace AkkaRaft.Authorization;

/// <summary>The rights that a peer needs for one type of message.</summary>
/// <param name="ToSend">To send it to a node.</param>
/// <param name="ToReceive">To get it from a node.</param>
/// <param name="Title">What it is, for denials.</param>
internal sealed record AccessRule(Right ToSend, Right ToReceive, string Title);

/// <summary>Which role may send and receive which message, by manifest. It knows nothing of the transport.</summary>
internal static class AccessPolicy
{
    /// <summary>How the id of a <see cref="Probe"/> begins.</summary>
    public const string ProbePrefix = "akka-raft-";

    /// <summary>The probe with which a node learns that a client has received its answers.</summary>
    public static readonly AccessRule Probe = Reply(Right.Read, "a probe");

    public static readonly AccessRule ProbeAnswer = Request(Right.Read, "the answer to a probe");

    static readonly AccessRule OfNodes = new(Right.Node, Right.Node, "a message between nodes");

    public static readonly FrozenDictionary<string, AccessRule> Rules = Table();

    static FrozenDictionary<string, AccessRule> Table()
    {
        Dictionary<string, AccessRule> rules = [];
        // A client must find the leader before its first request can be denied.
        Pair("LQ", "LR", Right.FindLeader, "a search for the leader");
        Pair("NQ", "NR", Right.FindLeader, "a search for the groups");
        Pair("SQ", "SR", Right.Read, "a status request");
        Pair("XQ", "XR", Right.Read, "a status request");
        Pair("HQ", "HR", Right.Read, "a status request");
        Pair("QB", "CR", Right.Read, "a query");
        Pair("LC", "LN", Right.Read, "a watch");
        Pair("EQ", "ER", Right.Read, "a read of a change feed");
        rules.Add("PB", Request(Right.Write, "a command"));
        // Clients pull large answers, and nodes pull large requests.
        rules.Add("FQ", new(Right.Read, Right.Read, "a request for a piece"));
        rules.Add("FR", new(Right.Read, Right.Read, "a piece of a large message"));
        Pair("TQ", "TR", Right.Operate, "a leadership transfer");
        Pair("MQ", "MR", Right.Operate, "a membership change");
        Pair("KQ", "KR", Right.Operate, "a backup");
        Pair("KP", "KC", Right.Operate, "a backup");
        Pair("CQ", "CY", Right.Operate, "a comparison of the replicas");
        Pair("OQ", "OR", Right.Operate, "a request for timers or the outbox");
        Pair("YQ", "YR", Right.Operate, "a resync");
        Pair("GQ", "GY", Right.Operate, "a purge");
        rules.Add("ZQ", Request(Right.Operate, "a read of raw data"));
        rules.Add("ZE", Request(Right.Operate, "an edit of a row"));
        // MB is checked message by message, so its row applies only to a bundle inside a bundle. ND is written past
        // the filter.
        const string BetweenNodes = "VQ VR AE AR IS IR TN RQ RY GR PU NX JP AS AP EW UQ UR DQ DR WQ WR MB ND XX";
        foreach (var manifest in BetweenNodes.Split(' ')) rules.Add(manifest, OfNodes);
        return rules.ToFrozenDictionary();

        void Pair(string request, string reply, Right right, string title)
        {
            rules.Add(request, Request(right, title));
            rules.Add(reply, Reply(right, $"the reply to {title}"));
        }
    }

    static AccessRule Request(Right right, string title) => new(right, Right.Node, title);

    static AccessRule Reply(Right right, string title) => new(Right.Node, right, title);
}
