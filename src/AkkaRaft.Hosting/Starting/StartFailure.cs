using Akka.Configuration;
using Akka.Remote;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Ends the process with a message and an exit code if a node refuses to start and the application does not catch the
/// exception. The runtime would print a stack trace and abort, which looks like a crash and may write a core dump.
/// </summary>
internal sealed class StartFailure : EarlyStep
{
    const int Failed = 1;
    const int WrongSetting = 2;

    public StartFailure(IHostApplicationLifetime lifetime)
    {
        // Not removed on disposal: Run disposes the host before the exception leaves Main.
        AppDomain.CurrentDomain.UnhandledException += ExitIfRefusal;
        lifetime.ApplicationStarted.Register(() => AppDomain.CurrentDomain.UnhandledException -= ExitIfRefusal);
    }

    /// <summary>Treats this exception as a wrong setting too, if the application does not catch it.</summary>
    public static void AddWrongSetting(Exception wrong) => AppDomain.CurrentDomain.UnhandledException += (_, ended) =>
    {
        if (ended.ExceptionObject == wrong)
            Exit(WrongSetting, $"The options of AddRaft cannot be used, so nothing was started: {wrong.Message}");
    };

    static void ExitIfRefusal(object sender, UnhandledExceptionEventArgs ended)
    {
        // Akka.Remote and the host wrap the refusal in exceptions of their own.
        List<Exception> causes = [];
        for (var cause = ended.ExceptionObject as Exception; cause is not null; cause = cause.InnerException)
            causes.Add(cause);
        if (causes.Find(cause => cause is RaftSettingsException or HoconFileException) is { } wrong)
            Exit(WrongSetting, wrong.Message);
        else if (causes.Find(cause => cause is RaftStorageException or RemoteTransportException) is { } failed)
            Exit(Failed, failed.Message);
        else if (causes.Find(cause => cause is ConfigurationException) is { } other) Exit(WrongSetting, other.Message);
    }

    static void Exit(int code, string message)
    {
        Console.Error.WriteLine(message);
        Environment.Exit(code);
    }
}
