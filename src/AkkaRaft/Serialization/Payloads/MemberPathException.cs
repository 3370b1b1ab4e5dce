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

    /// <summary>The innermost member of the application, which a tuple's item is not.</summary>
    protected string Place => Path.Select(step => step.Field)
        .FirstOrDefault(member => !PlainTypes.IsPlain(member.DeclaringType!)) is { } innermost
        ? MemberAdvice.NameOf(innermost) : "it";

    /// <summary>Adds the next outer member. It returns false, so that an exception filter can call it.</summary>
    public bool Passes(object owner, FieldInfo field)
    {
        Path.Add((owner, field));
        return false;
    }

    /// <summary>Names the first member that leads to an object that the path has already passed; else null.</summary>
    /// <param name="end">The value of the innermost member, if it is known.</param>
    protected string? ContainsItself(object? end)
    {
        HashSet<object?> passed = new(ReferenceEqualityComparer.Instance);
        for (var i = Path.Count - 1; i >= 0; i--)
        {
            passed.Add(Path[i].Owner);
            if (!passed.Contains(i == 0 ? end : Path[i - 1].Owner)) continue;
            return $"it contains itself, because {MemberAdvice.NameOf(Path[i].Field)} points back to an object that "
                + $"holds it. {MemberAdvice.HowToOmit(Path[i].Field)}. Or store an id instead";
        }

        return null;
    }
}
