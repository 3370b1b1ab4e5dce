using System.Collections;
using System.Collections.Concurrent;
using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>
/// Repeats on a copy what reading may have done to an object: a getter such as <c>Tags => _tags ??= []</c> assigns a
/// stored field. Any difference that remains is a real change.
/// </summary>
internal sealed class CreatingGetters
{
    static readonly ConcurrentDictionary<(Type Type, FieldInfo Field), MethodInfo?> Known = new();

    readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);
    bool _hasCreated;
    bool _hasChanged;

    /// <param name="earlier">A copy of the object as it was. Its getters are called where the two differ.</param>
    /// <param name="later">The object as it is now. It is only read.</param>
    /// <returns>Whether getters have created values, and have done nothing else.</returns>
    public static bool Repeat(object earlier, object later)
    {
        var getters = new CreatingGetters();
        getters.Visit(earlier, later);
        return getters is { _hasCreated: true, _hasChanged: false };
    }

    void Visit(object? earlier, object? later)
    {
        if (earlier is null or string or byte[] or Enum || later is null) return;
        var type = earlier.GetType();
        var isOfFramework = type.IsArray || PayloadTypeClosure.IsOfFramework(type);
        if (type.IsPrimitive || !_visited.Add(earlier)) return;
        if (isOfFramework && earlier is IEnumerable items && later is IEnumerable laterItems)
        {
            foreach (var (item, laterItem) in items.Cast<object?>().Zip(laterItems.Cast<object?>()))
                Visit(item, laterItem);
        }
        else if (type == later.GetType() && (!isOfFramework || type.IsGenericType))
        {
            foreach (var field in ContractMember.FieldsOf(type)) VisitField(field, earlier, later);
        }
    }

    void VisitField(FieldInfo field, object earlier, object later)
    {
        var (value, laterValue) = (field.GetValue(earlier), field.GetValue(later));
        var mayBeCreated = value is null ? laterValue is not null : value is ValueType && !value.Equals(laterValue);
        if (mayBeCreated && Known.GetOrAdd((earlier.GetType(), field), GetterOf) is { } getter)
        {
            getter.Invoke(earlier, null);
            value = field.GetValue(earlier);
            // A getter that assigns another value each time, as in "NextId => ++_lastId", does change the object.
            getter.Invoke(earlier, null);
            _hasCreated = true;
            _hasChanged |= !Equals(value, field.GetValue(earlier));
        }

        Visit(value, laterValue);
        // The getters of a struct have run on a boxed copy.
        if (field.FieldType.IsValueType) field.SetValue(earlier, value);
    }

    // The one with the fewest callees, because a getter that uses it may create other values too.
    static MethodInfo? GetterOf((Type Type, FieldInfo Field) member) => member.Type.AndBaseTypes()
        .Where(owner => !PayloadTypeClosure.IsOfFramework(owner))
        .SelectMany(owner => owner.GetProperties(ContractMember.Own).Select(property => property.GetMethod)
            .Append(owner.GetMethod(nameof(GetHashCode), ContractMember.Own, [])))
        .OfType<MethodInfo>().Where(getter => getter.GetParameters().Length == 0)
        .Select(getter => (Getter: getter, Code: MethodCode.Of(getter).AndCallees(member.Type)))
        .Where(found => found.Code.Exists(code => code.MayAssign(member.Field)))
        .OrderBy(found => found.Code.Count).ThenBy(found => found.Getter.Name, StringComparer.Ordinal)
        .Select(found => found.Getter).FirstOrDefault();
}
