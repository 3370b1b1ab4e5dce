using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// An error in writing a value, which learns on its way up the stack which members led to that value. So a successful
/// write does not have to record its path.
/// </summary>
internal abstract class MemberPathException : SerializationException
{
    /// <summary>The members with their objects, from the innermost to the outermost.</summary>
    protected List<(object Owner, FieldInfo Field)> Path { get; } = [];

    /// <summary>Adds the next outer member. It returns false, so that an exception filter can call it.</summary>
    public bool Passes(object owner, FieldInfo field)
    {
        Path.Add((owner, field));
        return false;
    }
}
