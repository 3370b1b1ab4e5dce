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
        public override string Message => ContainsItself(end: null)
            ?? $"it is nested more than {Max} objects deep, or contains itself. Put the parts into a collection";
    }
}
