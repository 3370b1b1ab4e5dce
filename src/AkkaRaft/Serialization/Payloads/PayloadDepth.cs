using System.Reflection;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>The limit on nested objects. Serializers recurse, and a stack overflow would end the process.</summary>
/// <remarks>The limit is a constant, not the free stack space: every node must be able to read what one wrote.
/// </remarks>
internal static class PayloadDepth
{
    /// <summary>The greatest depth, including the outermost object.</summary>
    public const int Max = 100;

    public static SerializationException Exceeded() => new TooDeepException();

    sealed class TooDeepException : MemberPathException
    {
        public override string Message => BackReference() is { } member
            ? $"it contains itself, because {MemberAdvice.NameOf(member)} points back to an object that holds it. "
                + $"{MemberAdvice.HowToOmit(member)}. Or store an id instead"
            : $"it is nested more than {Max} objects deep, or contains itself. Put the parts into a collection";

        // On the way from the outermost object, the first member that leads to an object that was already passed.
        FieldInfo? BackReference()
        {
            HashSet<object> passed = new(ReferenceEqualityComparer.Instance);
            for (var i = Path.Count - 1; i >= 0; i--)
            {
                if (!passed.Add(Path[i].Owner)) return Path[i + 1].Field;
            }

            return null;
        }
    }
}
