using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Text.RegularExpressions;

namespace AkkaRaft.TestSupport;

/// <summary>ToString() of every public type with a collection, by reflection: none is forgotten.</summary>
public static partial class PublicTexts
{
    /// <summary><paramref name="made"/> has instances of the types without a public constructor.</summary>
    public static IReadOnlyList<(Type Type, string Text)> Of(Assembly assembly, params object[] made)
    {
        var texts = new List<(Type, string)>();
        foreach (var type in assembly.GetExportedTypes().Where(type =>
            !type.IsAbstract && !type.IsGenericType && !type.IsAssignableTo(typeof(Exception)) && HasCollection(type)))
            texts.Add((type, (made.FirstOrDefault(one => one.GetType() == type) ?? Sample(type)).ToString()!));
        return texts;
    }

    /// <summary>A type's name instead of its content, or a dump of fields.</summary>
    public static bool IsUnreadable(string text) =>
        TypeName().IsMatch(text) || text.Contains(" { ", StringComparison.Ordinal);

    [GeneratedRegex(@"`\d|\[\]|\b(System|AkkaRaft|Akka)\.[A-Z]")]
    private static partial Regex TypeName();

    static bool HasCollection(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Any(property =>
            property.PropertyType != typeof(string) && property.PropertyType.IsAssignableTo(typeof(IEnumerable)));

    static object Sample(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } inner) return Sample(inner);
        if (type == typeof(string)) return "10.0.0.1:4051";
        if (type == typeof(DateTimeOffset)) return DateTimeOffset.UnixEpoch;
        if (type == typeof(TimeSpan)) return TimeSpan.FromSeconds(1.5);
        if (type == typeof(Exception)) return new InvalidOperationException("it is broken");
        if (type.IsEnum) return Enum.GetValues(type).GetValue(1)!;
        if (type.IsPrimitive) return Convert.ChangeType(1, type, System.Globalization.CultureInfo.InvariantCulture);
        if (type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable)))
            return SampleList(type, type.GetGenericArguments()[0]);

        var constructors = type.GetConstructors() is [_, ..] open
            ? open
            : type.GetConstructors(BindingFlags.Instance | BindingFlags.NonPublic);
        var constructor = constructors.Where(one => one.GetParameters() is not [var only]
            || only.ParameterType != type).MaxBy(one => one.GetParameters().Length)
            ?? throw new InvalidOperationException(
                $"{type} has no constructor: give PublicTexts.Of an instance.");
        var sample = constructor.Invoke(
            [.. constructor.GetParameters().Select(parameter => Sample(parameter.ParameterType))]);
        foreach (var property in type.GetProperties().Where(property => property.SetMethod is { IsPublic: true }))
            property.SetValue(sample, Sample(property.PropertyType));
        return sample;
    }

    static object SampleList(Type type, Type element)
    {
        var items = Array.CreateInstance(element, 2);
        for (var i = 0; i < items.Length; i++) items.SetValue(Sample(element), i);
        return type.IsInstanceOfType(items) ? items : typeof(ImmutableArray).GetMethods()
            .Single(method => method.Name == nameof(ImmutableArray.Create)
            && method.GetParameters() is [{ ParameterType.IsArray: true }]).MakeGenericMethod(element)
            .Invoke(null, [items])!;
    }
}
