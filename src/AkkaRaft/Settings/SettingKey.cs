namespace AkkaRaft.Settings;

/// <summary>One setting, as <see cref="SettingKeys"/> declares it. It converts to its HOCON key.</summary>
internal abstract class SettingKey(int index, string name, string key)
{
    /// <summary>The position of its value in <see cref="SettingValues"/>.</summary>
    public int Index => index;

    /// <summary>Its name in appsettings.json, and that of its public properties.</summary>
    public string Name => name;

    /// <summary>Its HOCON path below <c>akka.raft</c>.</summary>
    public string Key => key;

    public abstract Type Type { get; }

    public static implicit operator string(SettingKey setting) => setting.Key;

    public abstract object? Read(SettingsReader reader);

    /// <summary>Checks the bounds. Returns null, or an error with the value as in HOCON and the bounds.</summary>
    public abstract string? Check(object? value);

    public override string ToString() => key;
}

/// <summary>A setting with values of type <typeparamref name="T"/>.</summary>
internal sealed class SettingKey<T>(
    int index, string name, string key, Func<SettingsReader, T> read, Func<T, string?>? check)
    : SettingKey(index, name, key)
{
    public override Type Type => Nullable.GetUnderlyingType(typeof(T)) ?? typeof(T);

    public override object? Read(SettingsReader reader) => read(reader);

    public override string? Check(object? value) => check?.Invoke((T)value!);
}
