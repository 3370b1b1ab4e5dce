using Akka.Configuration;

namespace AkkaRaft.Tool;

/// <summary>The configuration of a node's ActorSystem, and messages for its errors.</summary>
public static class NodeConfig
{
    /// <summary>The program's configuration with the file's settings.</summary>
    /// <param name="app">The program.</param>
    /// <param name="node">The node; its default data folder has its name.</param>
    /// <param name="own">The program's settings.</param>
    /// <param name="file">The file; null for none.</param>
    public static Config Of(OperatorProgram app, NodeId node, Config own, FileInfo? file)
    {
        ArgumentNullException.ThrowIfNull(app);
        if (app.ServesAnyGroup) return ApplicationFile.Offline(own, file);
        var ours = own.WithFallback(ConfigurationFactory.ParseString("akka.raft.data-dir = "
            + $"\"./{app.Name}-data/{node}\""));
        return ConfigFile.Over(ours, file);
    }

    /// <summary>One sentence for users: AkkaRaft's own message, or the innermost cause.</summary>
    public static string Sentence(Exception problem, FileInfo? file)
    {
        var causes = Causes(problem);
        var message = (causes.Find(c => c.GetType().Assembly == typeof(Raft).Assembly) ?? causes[^1]).Message.Split(
            " (Parameter", 2)[0];
        // The program's own configuration is valid, so such an error must come from the file.
        var isOfFile = file is not null && !message.StartsWith("--config ", StringComparison.Ordinal)
            && causes.Exists(c => c is ConfigurationException or TypeLoadException or NullReferenceException
                or FormatException);
        if (!isOfFile) return message;
        // A service's value may come from a source that overrides the named file.
        return ServiceSettings.Is(file!)
            ? $"With the service's settings (appsettings.json, its environment's file, and Raft__ variables): {message}"
            : $"With --config {file}: {message}";
    }

    /// <summary>The exception and its causes, outermost first.</summary>
    public static List<Exception> Causes(Exception problem)
    {
        var causes = new List<Exception>();
        for (var cause = problem; cause is not null; cause = cause.InnerException) causes.Add(cause);
        return causes;
    }
}
