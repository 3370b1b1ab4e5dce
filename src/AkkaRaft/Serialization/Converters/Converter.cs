namespace AkkaRaft.Serialization;

/// <summary>A class that implements <see cref="IPayloadConverter{T, TStored}"/>.</summary>
/// <param name="Class">A generic definition, or a closed type.</param>
/// <param name="Type">What it converts.</param>
/// <param name="Stored">What it converts to.</param>
internal sealed record Converter(Type Class, Type Type, Type Stored)
{
    /// <summary>
    /// Added to the description of a converted type that nodes exchange (<c>TypeShape</c>), so that converted data is
    /// never sent to a node without the converter.
    /// </summary>
    public const string Shape = "~converted";

    /// <summary>
    /// Whether the type may also be stored by its fields: in older formats, and in data that predates the converter.
    /// </summary>
    public bool MayUseFields { get; init; }

    /// <summary>One converter for each type that the class converts. Empty if the class is not a converter.</summary>
    public static IEnumerable<Converter> In(Type type) =>
        from contract in type.GetInterfaces()
        where contract.IsGenericType && contract.GetGenericTypeDefinition() == typeof(IPayloadConverter<,>)
        select new Converter(type, contract.GenericTypeArguments[0], contract.GenericTypeArguments[1]);

    public static Converter Of(Type definition, params Type[] arguments) =>
        In(definition.MakeGenericType(arguments)).Single();

    /// <summary>The generic definition if the converter is generic, else the converted type.</summary>
    public Type Key => Class.IsGenericTypeDefinition ? Type.GetGenericTypeDefinition() : Type;

    /// <summary>Closes a generic converter for a type that matches its <see cref="Key"/>.</summary>
    public Converter ClosedFor(Type type) => Class.IsGenericTypeDefinition
        ? In(Class.MakeGenericType(type.GenericTypeArguments)).First(closed => closed.Type == type) : this;
}
