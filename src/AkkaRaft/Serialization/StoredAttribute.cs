namespace AkkaRaft;

/// <summary>Says that a member is meant to be stored as it is, although its declaration suggests otherwise.</summary>
/// <remarks>
/// <para>A node refuses to start with a member that would probably not come back as its author expects, such as one
/// with <c>[JsonIgnore]</c>, a cached value, or a copy of another row (docs/serializers.md). This attribute accepts the
/// member. To leave the member out instead, mark it <c>[NonSerialized]</c>.</para>
/// <para>On a class, it accepts that objects of the class come back as copies: a static instance, or one object that
/// a value holds twice. The attribute never changes the stored bytes.</para>
/// </remarks>
[AttributeUsage(
    AttributeTargets.Class | AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter,
    Inherited = false)]
public sealed class StoredAttribute : Attribute;
