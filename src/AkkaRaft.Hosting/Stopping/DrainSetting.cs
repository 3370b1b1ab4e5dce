using AkkaRaft.Hosting.Reading;
using AkkaRaft.Hosting.Starting;
using AkkaRaft.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Hosting.Stopping;

/// <summary>Applies the top-level setting <c>DrainTime</c> to the options of <c>AddRaft</c>.</summary>
internal static class DrainSetting
{
    const string Name = nameof(RaftHostingOptions.DrainTime);

    /// <summary>The setting is read when the options are first used, because sources may be added until then.</summary>
    public static void AddTo(IServiceCollection services, IConfiguration configuration)
    {
        var options = services.Select(service => service.ImplementationInstance).OfType<RaftHostingOptions>().First();
        services.AddSingleton(_ =>
        {
            if (configuration[Name]?.Trim() is { Length: > 0 } text) Apply(text, options);
            return options;
        });
    }

    static void Apply(string text, RaftHostingOptions options)
    {
        if (TimeOf(text) is not { } time || time < TimeSpan.Zero)
            throw EarlyRefusal.Of($"{Name} = {text}: it must be a time, such as 5s or 00:00:05.");
        if (options.DrainTime != TimeSpan.Zero && options.DrainTime != time)
            throw EarlyRefusal.Of($"{Name} = {text}: the code sets {nameof(RaftHostingOptions)}.{Name} = "
                + $"{options.DrainTime}. Remove one of them.");
        options.DrainTime = time;
    }

    static TimeSpan? TimeOf(string text)
    {
        if (text.Contains(':'))
            return TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : null;
        // A number without a unit would be days for .NET, and milliseconds for HOCON.
        if (SettingsReader.WithoutUnit(Name, text) is not null) return null;
        var block = new HoconBlock();
        block.Set(Name, text);
        try
        {
            return SettingSpelling.Time(block.ToConfig(), Name, allowInfinite: false);
        }
        catch (Exception wrong) when (wrong is FormatException or OverflowException or ArgumentException)
        {
            return null;
        }
    }
}
