using System.Reflection;
using AkkaRaft.Protocol;

namespace AkkaRaft.Tests.Repository;

/// <summary>Checks the marker interfaces that <c>serialize-messages = on</c> needs.</summary>
public sealed class LocalMessagesTests
{
    [Fact]
    public void Every_message_is_serializable_or_marked_as_local()
    {
        string[] folders = ["Node", "Journals", "Storage", "StateMachine", "Client", "Model"];
        var namespaces = folders.Select(folder => $"AkkaRaft.{folder}").ToList();
        var messages = typeof(Raft).Assembly.GetTypes()
            .Where(type => namespaces.Contains(type.Namespace!))
            .Where(type => type is { DeclaringType: null, IsClass: true, IsAbstract: false })
            .Where(type => type.GetMethod("<Clone>$") is not null)   // messages are records
            .Where(type => !PartsAndState.Contains(type.Name) && !type.IsAssignableTo(typeof(MachineNote))).ToList();

        namespaces.Except(messages.Select(type => type.Namespace)).ShouldBeEmpty("a namespace was renamed");
        messages.Where(type => !type.IsAssignableTo(typeof(INoSerializationVerificationNeeded))
            && !type.IsAssignableTo(typeof(IRaftWireMessage))).Select(type => type.Name).ShouldBeEmpty();
    }

    /// <summary>Within one process they are not serialized, so sender and receiver hold the same objects.</summary>
    [Fact]
    public void Wire_messages_and_effects_and_all_their_parts_are_immutable()
    {
        var library = typeof(Raft).Assembly.GetTypes();
        HashSet<Type> reached = [];
        Array.ForEach([typeof(IRaftWireMessage), typeof(Effect), typeof(Input)], Reach);

        reached.ShouldContain(typeof(Payload));
        // These only remember what follows from the bytes.
        reached.SelectMany(FieldsOf).Where(field => !field.IsInitOnly)
            .Select(field => $"{field.DeclaringType!.Name}.{field.Name}")
            .ShouldBe(["Payload._checksum", "Payload.<Size>k__BackingField", "EntryRun.<Stored>k__BackingField"]);

        void Reach(Type type)
        {
            foreach (var part in type.GenericTypeArguments) Reach(part);
            if (type.GetElementType() is { } element) Reach(element);
            if (type.Assembly != typeof(Raft).Assembly || type.IsEnum || type.IsArray || !reached.Add(type)) return;
            foreach (var field in FieldsOf(type)) Reach(field.FieldType);
            foreach (var derived in library.Where(type.IsAssignableFrom)) Reach(derived);
        }

        static FieldInfo[] FieldsOf(Type type) =>
            type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
    }

    /// <summary>Records that travel only inside a message, or never.</summary>
    static readonly string[] PartsAndState =
    [
        "ActionView", "Attempt", "AutopilotDecision", "AutopilotMemory", "AutopilotRules", "AutopilotStep",
        "AutopilotView", "BootstrapOffer", "ChangeBatch", "ClientBatch", "ClientReply", "Confirmed", "EntriesAppended",
        "FeedView", "IdentityRecorded", "JoinReport", "JournalOptions", "LeaderHint", "LogCompacted", "WalGroup",
        "WalMarker", "LogRestarted", "LogStarted", "LostRows", "MovedMember", "NodeAddress", "NodeClaim", "NodeData",
        "NodeIdentity", "OutboxView", "PeerHeader", "QueryOptions", "RaftNodeOptions", "SegmentLogOptions",
        "SessionResult", "SnapshotDirectory", "SnapshotOptions", "SnapshotSlot", "StoredRow", "TableFlush",
        "TableImage", "TableVersion", "TermChanged", "TimerView", "VoteCopy",
        "LeaderFacts", "MemberFacts", "HostedNode", "PurgePlan", "PurgedNode",
        "BuildGap", "EvaluationRules", "FailedEvaluation", "IdempotencyLimits", "RepeatedCommand",
        "DeliveryResult", "KeyReview", "WithheldRuns", "OrderConstraint", "FailedStep", "SchemaRecording",
        "ServiceParameter", "BegunIndex", "IndexHalt", "IndexSlice", "GroupIndex", "RunningHandler",
        "Fitness", "TableMove", "RecordedSection", "Suspicion", "SchemaSection", "StoredType", "MemberMatch",
        "RefusalData", "FailedCommand", "CommandFailure", "StateDigest", "DeclaredRows",
        "ProjectionSource", "ProjectionFailure", "ProjectionPosition", "ProjectionView", "ProjectionOffset",
        "RaftProjectionStatus", "ReadSet",
    ];
}
