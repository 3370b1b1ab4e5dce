using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;
using AkkaRaft.Cluster;
using AkkaRaft.Coordination;
using AkkaRaft.Persistence;

namespace AkkaRaft.Hosting.Tests.Actors;

/// <summary>Creates a value of each public data type, in which no field has its default.</summary>
internal sealed class SampleData
{
    const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    static readonly Type[] Packages = [typeof(Raft), typeof(RaftCluster), typeof(KeyEntry), typeof(CopyProgress)];

    /// <summary>They configure one process, and hold its objects.</summary>
    static readonly Type[] Settings =
        [typeof(RaftClientSettings), typeof(RaftClusterSettings), typeof(RaftFoldOptions), typeof(CoordinationOptions)];

    int _count;

    /// <summary>All records and structs, and the classes that are data too.</summary>
    public static IEnumerable<Type> Types => Packages.SelectMany(package => package.Assembly.GetExportedTypes())
        .Where(type => type.IsValueType ? !type.IsEnum : !type.IsAbstract && type.GetMethod("<Clone>$") is not null)
        .Concat([typeof(IdempotentCommand), typeof(KeyCondition), typeof(KeyOperation)])
        .Except(Settings)
        .Select(type => type.IsGenericTypeDefinition
            ? type.MakeGenericType([.. type.GetGenericArguments().Select(_ => typeof(Order))])
            : type);

    /// <summary>The values of all fields, so that two objects can be compared.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        string text => text,
        Exception error => $"{error.GetType()}: {error.Message}",
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        DateTimeOffset time => $"{time:O}",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Describe))}]",
        _ when value.GetType() is { IsPrimitive: true } or { IsEnum: true } => $"{value.GetType().Name} {value}",
        _ => $"{value.GetType().Name}({string.Join(", ",
            FieldsOf(value.GetType()).Select(field => $"{field.Name} = {Describe(field.GetValue(value))}"))})",
    };

    public object Of(Type declared)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var number = (++_count % 100) + 1;
        if (type == typeof(string)) return $"text {number}";
        if (type == typeof(bool)) return true;
        if (type == typeof(ulong)) return ulong.MaxValue - (ulong)number;
        if (type.IsPrimitive) return Convert.ChangeType(number, type, provider: null);
        if (type.IsEnum) return Enum.GetValues(type).Cast<object>().Last();
        if (type == typeof(TimeSpan)) return TimeSpan.FromTicks(number);
        if (type == typeof(DateTimeOffset)) return DateTimeOffset.UnixEpoch.AddTicks(number);
        if (type == typeof(byte[])) return new[] { (byte)number };
        if (type == typeof(ReadOnlyMemory<byte>)) return new ReadOnlyMemory<byte>([1, 2, 3], 1, 1);
        if (type == typeof(Exception)) return new NotLeaderException("No leader.");
        if (type == typeof(object)) return Of(typeof(Order));
        if (type.IsInterface)
        {
            return typeof(SampleData).GetMethod(nameof(ListOf))!.MakeGenericMethod(type.GenericTypeArguments)
                .Invoke(this, [])!;
        }

        var value = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var field in FieldsOf(type)) field.SetValue(value, Of(field.FieldType));
        return value;
    }

    /// <summary>The compiler gives such a list a class of its own, as it does in the library.</summary>
    public IReadOnlyList<T> ListOf<T>() => [(T)Of(typeof(T)), (T)Of(typeof(T))];

    static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(Declared).Concat(FieldsOf(type.BaseType));

    /// <summary>Stands for the application's data.</summary>
    public sealed record Order(int Amount) : IRaftCommand<int>;
}
