using Newtonsoft.Json;
using Newtonsoft.Json.Serialization;

namespace AkkaRaft;

/// <summary>Makes Akka's default serializer copy a type by its fields, as Hyperion does.</summary>
/// <remarks>
/// A public data type needs it if it has a list, a computed object, or state that no public constructor or setter
/// takes. Left alone, that serializer would follow computed properties, skip hidden state, and name the classes of
/// lists, which it cannot create again if the compiler has generated them. A surrogate would be no cure, because
/// applications store these types, and the payload serializer refuses <c>ISurrogated</c>.
/// </remarks>
[JsonObject(MemberSerialization.Fields, ItemTypeNameHandling = TypeNameHandling.Objects,
    NamingStrategyType = typeof(PropertyNames))]
internal interface IPortableData
{
    /// <summary>Names the field of an automatic property like the property.</summary>
    internal sealed class PropertyNames : NamingStrategy
    {
        protected override string ResolvePropertyName(string name) =>
            name.StartsWith('<') ? name[1..name.IndexOf('>', StringComparison.Ordinal)] : name;
    }
}
