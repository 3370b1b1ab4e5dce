using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AkkaRaft.Hosting.Starting;

/// <summary>Refuses invalid settings before the host starts the ActorSystem, which opens a port.</summary>
/// <remarks>An options type without values, since the host validates options before it starts any service.</remarks>
internal sealed class SettingsCheck
{
    public static void AddTo(IServiceCollection services)
    {
        var hostLog = new HostLog();
        services.AddSingleton<IOptionsChangeTokenSource<LoggerFilterOptions>>(hostLog);
        services.PostConfigure<LoggerFilterOptions>(hostLog.Filter);
        services.AddOptions<SettingsCheck>().Configure<IServiceProvider>((_, all) =>
        {
            try
            {
                if (all.GetService<AkkaConfigurationBuilder>() is { } akka) GroupStarts.Validate(akka, all);
            }
            catch (RaftSettingsException)
            {
                hostLog.Mute();
                throw;
            }
        }).ValidateOnStart();
    }

    /// <summary>Mutes the host's log of a failed start, which the receiver of the exception would repeat.</summary>
    sealed class HostLog : IOptionsChangeTokenSource<LoggerFilterOptions>
    {
        ConfigurationReloadToken _changed = new();
        volatile bool _isMuted;

        public string Name => Options.DefaultName;

        public Microsoft.Extensions.Primitives.IChangeToken GetChangeToken() => _changed;

        public void Filter(LoggerFilterOptions options)
        {
            if (_isMuted) options.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        }

        public void Mute()
        {
            _isMuted = true;
            Interlocked.Exchange(ref _changed, new ConfigurationReloadToken()).OnReload();
        }
    }
}
