using Akka.Configuration;
using AkkaRaft.Settings;
using Microsoft.Extensions.Configuration;

namespace AkkaRaft.Hosting.Reading;

/// <summary>An application's options, from code or <c>IConfiguration</c>, converted to HOCON.</summary>
internal sealed class OptionSource(IReadOnlyList<OptionKey> keys, Func<string, string> pathOf)
{
    readonly HoconBlock[] _blocks = [.. Enum.GetValues<OptionScope>().Select(_ => new HoconBlock())];
    readonly List<OptionKey> _given = [];
    readonly List<string> _errors = [];

    /// <summary>All known options.</summary>
    public IReadOnlyList<OptionKey> Keys => keys;

    /// <summary>The options that are set.</summary>
    public IReadOnlyList<OptionKey> Given => _given;

    /// <summary>Errors in the options' names and shapes; <see cref="RaftSettings"/> checks the values.</summary>
    public IReadOnlyList<string> Errors => _errors;

    /// <summary>The values of the node or client, under their HOCON keys.</summary>
    public Config Values => ValuesOf(OptionScope.Group);

    /// <summary>The option <c>Secret</c>; null if it is not set.</summary>
    public string? Secret => ValuesOf(OptionScope.Host).GetString(OptionKeys.Secret, null);

    public Config ValuesOf(OptionScope scope) => _blocks[(int)scope].ToConfig();

    /// <summary>The user's name for the option with this HOCON key.</summary>
    public string PathOf(string key) => PathOf(Keys.First(option => option.Key == key));

    /// <summary>The user's name for an option.</summary>
    public string PathOf(OptionKey option) => pathOf(option.Name);

    /// <summary>If an error begins with the HOCON key of an option that is set, names that option instead.</summary>
    public string WithOptionName(string error) =>
        _given.Find(option => error.StartsWith($"{option.Key} ", StringComparison.Ordinal)) is { } named
            ? PathOf(named) + error[named.Key.Length..]
            : error;

    /// <summary>Reads an instance of <see cref="RaftOptions"/> or <see cref="RaftClientOptions"/>.</summary>
    public static OptionSource Of(object options, IReadOnlyList<OptionKey> keys)
    {
        var source = new OptionSource(keys, name => $"{options.GetType().Name}.{name.Replace(':', '.')}");
        foreach (var option in keys)
        {
            if (option.ValueIn(options) is not { } value) continue;
            if (value is IEnumerable<string> list) source.Set(option, list);
            else source.Set(option, TextOf(value));
        }

        return source;
    }

    /// <summary>Reads a section of <c>IConfiguration</c>, such as one of appsettings.json.</summary>
    public static OptionSource Of(IConfigurationSection section, IReadOnlyList<OptionKey> keys)
    {
        var source = new OptionSource(keys, name => $"{section.Path}:{name}");
        source.ReadAll(section, "");
        return source;
    }

    public OptionSource ForGroup(string group)
    {
        var option = Keys.First(key => key.Key == SettingKeys.GroupId);
        _given.Remove(option);
        Set(option, group);
        return this;
    }

    void ReadAll(IConfigurationSection section, string prefix)
    {
        const StringComparison AnyCase = StringComparison.OrdinalIgnoreCase;
        foreach (var child in section.GetChildren())
        {
            var name = prefix + child.Key;
            if (Keys.FirstOrDefault(key => key.Name.Equals(name, AnyCase)) is { } option) Read(option, child);
            else if (Keys.FirstOrDefault(key => name.Equals(key.Parent, AnyCase)) is not { } inner)
                RefuseUnknown(child, name);
            else if (child.Value is { Length: > 0 })
                _errors.Add($"{child.Path} = {child.Value}: it must be a section, with settings such as "
                    + $"{PathOf(inner)}.");
            else ReadAll(child, $"{name}:");
        }
    }

    void Read(OptionKey option, IConfigurationSection value)
    {
        var items = value.GetChildren().ToList();
        var isList = option.IsList;
        // IConfiguration keeps both, and does not tell which of its sources came later.
        if (isList && items.Count > 0 && value.Value is { Length: > 0 } inline)
        {
            _errors.Add($"{PathOf(option)} = {inline}: it is also set as a list, from {items[0].Path} on. Remove one "
                + "of them; an environment variable does not replace a list of appsettings.json.");
        }

        if (isList && items.Count > 0 && items.All(item => item.Value is not null))
            Set(option, items.Select(item => item.Value!));
        else if (option.Key == OptionKeys.Secret && items.Count > 0 && string.IsNullOrEmpty(value.Value))
            Set(option, string.Join(',', items.Select(item => item.Value)));
        else if (items.Count > 0)
            _errors.Add($"{PathOf(option)}: it must be {(isList ? "a list of texts" : "a single value")}.");
        else if (isList && value.Value is "")   // an empty list of JSON
            Set(option, []);
        else if (value.Value is { } text)
            Set(option, option.Type == typeof(bool) ? text.ToLowerInvariant()
                : option.Type == typeof(TimeSpan) ? TimeOf(text) : text);
    }

    void RefuseUnknown(IConfigurationSection child, string name) =>
        _errors.Add($"{child.Path}: there is no such setting."
        + NearestKey.Hint(name, Keys.Select(key => key.Name)
            .Concat(Keys.Select(key => key.Parent).OfType<string>()))
        + $" {NearestKey.Remedy}");

    // Empty text counts as unset: it means the default in HOCON, and no value in an environment variable.
    void Set(OptionKey option, string text)
    {
        if (text.Length == 0) return;
        _given.Add(option);
        _blocks[(int)option.Scope].Set(option.Key, text);
    }

    void Set(OptionKey option, IEnumerable<string> list)
    {
        _given.Add(option);
        _blocks[(int)option.Scope].Set(option.Key, list);
    }

    static string TextOf(object value) => value switch
    {
        bool isOn => isOn ? "on" : "off",
        TimeSpan time => SettingText.Of(time),
        _ => string.Create(CultureInfo.InvariantCulture, $"{value}"),
    };

    // Converts .NET's form, 00:00:05, and leaves all else to HOCON. .NET would read "5" as days.
    static string TimeOf(string text) =>
        text.Contains(':') && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time)
            ? SettingText.Of(time)
            : text;
}
