using System.CommandLine;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary>
/// <c>secret</c>: creates a cluster's secret, and the tokens of its clients. It needs no cluster, and takes no secret
/// as an argument, which other users of the machine could see.
/// </summary>
internal static class SecretCommands
{
    public static Command Create() =>
        new("secret", "Creates the secret that protects a cluster, and tokens for its clients and operators.")
            { New(), Issue() };

    static Command New()
    {
        var command = new Command("new", "Prints a new secret, as in: akkaraft secret new > raft.secret. Whoever has "
            + "it can act as a node.");
        command.SetAction(_ =>
        {
            var text = ClusterSecret.New();
            using var secret = new ClusterSecret(text);
            Console.WriteLine(text);
            StderrLogger.Say($"Logs and errors call this secret {secret.Name}. Give it to every node, as Raft:Secret "
                + $"or {SecretSetting.Variable}, and keep it out of version control.");
            return ExitCodes.Done;
        });
        return command;
    }

    static Command Issue()
    {
        var holder = new HolderOptions("The holder's name, for the logs.", "operator", "client");
        var config = ConfigFile.Option($"A service's appsettings.json with Raft:Secret. {SecretSetting.Variable} "
            + "overrides it. [default: ./appsettings.json and the environment]");
        var command = new Command("issue", "Prints a token of the first secret in the list. Its holder uses it in "
            + "place of the secret, and can do only what its role allows.");
        holder.AddTo(command);
        command.Add(config);
        command.SetAction(result =>
        {
            try
            {
                return Issue(result.GetValue(config) ?? ServiceSettings.Here, holder.NameIn(result),
                    holder.RoleIn(result));
            }
            catch (Exception unusable) when (unusable is FormatException or RaftSettingsException)
            {
                return ExitCodes.Report(ExitCodes.NotApplied,
                    unusable is RaftSettingsException refused ? refused.Errors[0] : unusable.Message);
            }
        });
        return command;
    }

    static int Issue(FileInfo settings, string holder, CertificateRole role)
    {
        var setting = SecretSetting.Of(ApplicationFile.SecretIn(settings));
        var list = setting is null ? null : SecretList.Open(setting, Akka.Event.NoLogger.Instance);
        using var secret = list?.FirstSecret() ?? throw new FormatException("Only the cluster's secret can issue a "
            + $"token. Set {SecretSetting.Variable} to its file, or run this beside a service's appsettings.json with "
            + "Raft:Secret.");
        var token = secret.Issue(holder, role);
        var identity = ClusterSecret.CertificatesOf(token).Identity;
        Console.WriteLine(token);
        StderrLogger.Say($"This token of {identity} is valid as long as the nodes accept {secret.Name}. To revoke it "
            + $"earlier, add {identity.Key} to their deny list.");
        return ExitCodes.Done;
    }
}
