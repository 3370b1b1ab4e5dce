using System.Collections;
using AkkaRaft.Serialization;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Serialization;

/// <summary>Finds what a generated mapper can drop without a compile error: a field's presence, or its check.</summary>
public sealed class MapperTests
{
    const string AlwaysSent = "akkaraft.BackupRequest.is_for_any_node";

    public static TheoryData<string> Names => [.. Messages.Wire.Keys.Where(name => DescriptorOf(name) is not null)];

    [Theory, MemberData(nameof(Names))]
    public void An_absent_optional_field_stays_absent(string name)
    {
        var (kind, message) = Parse(name);

        foreach (var (owner, field) in FieldsOf(message).Where(one => one.Field.ContainingOneof?.IsSynthetic == true))
            field.Accessor.Clear(owner);

        var written = message.Descriptor.Parser.ParseFrom(kind.Write(kind.Read(message.ToByteArray())));
        FieldsOf(written).Where(one => one.Field.ContainingOneof?.IsSynthetic == true)
            .Where(one => one.Field.Accessor.HasValue(one.Owner)).Select(one => one.Field.FullName)
            .Except([AlwaysSent]).ShouldBeEmpty();
    }

    [Theory, MemberData(nameof(Names))]
    public void An_invalid_address_makes_the_message_unreadable(string name)
    {
        var (kind, message) = Parse(name);

        foreach (var (owner, field) in FieldsOf(message).Where(one => one.Field.Name.EndsWith("address")))
        {
            var valid = (string)field.Accessor.GetValue(owner);
            field.Accessor.SetValue(owner, "no port");

            WireMessages.Read(kind.Manifest, message.ToByteArray()).ShouldBeOfType<UnreadableMessage>(field.FullName);
            if (valid.Length > 0) field.Accessor.SetValue(owner, valid);
            else field.Accessor.Clear(owner);
        }
    }

    [Fact]
    public void An_unknown_enum_value_is_named_in_the_reason()
    {
        var (kind, message) = Parse("transfer-reply");
        ((Proto.TransferReply)message).Outcome = (Proto.TransferOutcome)99;

        WireMessages.Read(kind.Manifest, message.ToByteArray()).ShouldBeOfType<UnreadableMessage>()
            .Reason.ShouldBe("there is no TransferOutcome 99");
    }

    static MessageDescriptor? DescriptorOf(string name) =>
        Proto.RaftReflection.Descriptor.FindTypeByName<MessageDescriptor>(Messages.Wire[name].GetType().Name);

    static (WireMessage Kind, IMessage Message) Parse(string name)
    {
        var kind = WireMessages.Of(Messages.Wire[name]);
        return (kind, DescriptorOf(name)!.Parser.ParseFrom(kind.Write(Messages.Wire[name])));
    }

    // Includes the fields of nested messages.
    static IEnumerable<(IMessage Owner, FieldDescriptor Field)> FieldsOf(IMessage message) =>
        message.Descriptor.Fields.InFieldNumberOrder().SelectMany(field => field.Accessor.GetValue(message) switch
        {
            IMessage nested => FieldsOf(nested),
            IList repeated => repeated.OfType<IMessage>().SelectMany(FieldsOf),
            _ => [(message, field)],
        });
}
