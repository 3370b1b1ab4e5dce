using System.Reflection;
using AkkaRaft.Protocol;

namespace AkkaRaft.Tests.Repository;

/// <summary>The marks that serialize-messages = on needs. Akka 1.5.74 itself fails with that setting.</summary>
public sealed class LocalMessagesTests
{
    [Fact]
    public void Every_message_of_the_library_goes_over_the_wire_or_says_that_it_stays()
    {
        string[] rooms = ["AkkaRaft.Node", "AkkaRaft.Journals", "AkkaRaft.StateMachine", "AkkaRaft.Client", "AkkaRaft.Protocol"];
        var told = MessagesTold().ToList();
        rooms.Except(told.Select(type => type.Namespace)).ShouldBeEmpty("a namespace without messages was renamed");

        told.Where(type => !typeof(INoSerializationVerificationNeeded).IsAssignableFrom(type) && !typeof(IRaftWireMessage).IsAssignableFrom(type)).ShouldBeEmpty();

        IEnumerable<Type> MessagesTold() => typeof(Raft).Assembly.GetTypes()
            .Where(type => rooms.Contains(type.Namespace) && type.DeclaringType is null && type is { IsClass: true, IsAbstract: false })
            .Where(type => type.GetMethod("<Clone>$") is not null)   // messages are records
            .Where(type => !PartsAndState.Contains(type.Name));
    }

    /// <summary>Within one process they are not serialized, so sender and receiver hold the same objects.</summary>
    [Fact]
    public void Wire_messages_and_effects_and_all_their_parts_are_immutable()
    {
        var library = typeof(Raft).Assembly.GetTypes();
        HashSet<Type> reached = [];
        Array.ForEach([typeof(IRaftWireMessage), typeof(Effect), typeof(Input)], Reach);

        reached.ShouldContain(typeof(Payload));
        reached.SelectMany(FieldsOf).Where(field => !field.IsInitOnly)
            .Select(field => $"{field.DeclaringType}.{field.Name}").ShouldBeEmpty();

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
        nameof(JoinReport), nameof(BootstrapOffer),
        "ClientReply", "LeaderHint", "PeerHeader", "NodeIdentity", "NodeData", "RaftNodeOptions", "Ready", "Store", "MarkLog", "Wait", "JournalOptions", "SnapshotOptions", "SnapshotSlot", "SnapshotDirectory", "StoredRow",
        "IdentityRecorded", "TermChanged", "LogStarted", "LogCompacted", "LogRestarted", "EntriesAppended", "NodeAddress", "Attempt", "ClientBatch",
        "QueryTerms", "SessionResult", "MovedMember", "Confirmed", "LostRows", "LogGroup", "LogMark",
            "SegmentLogOptions",
        "VoteCopy",
    ];
}
