using System.CommandLine;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaRaft.Authorization;
using AkkaRaft.Transport;

namespace AkkaRaft.Tool;

/// <summary><c>certs</c>: creates a CA, and issues, renews and explains certificates. It needs no cluster.</summary>
internal static class CertsCommands
{
    const string DefaultFolder = "tls";
    const int MaxDays = 36_500;

    public static Command Create() =>
        new("certs", "Creates a certificate authority (CA) and the certificates of nodes, operators and clients.")
            { Authority(), Issue(), Renew(), Explain() };

    static Command Authority()
    {
        var name = new Option<string>("--name")
        {
            Description = "The CA's name. [default: akkaraft-ca, and a number that tells it from other CAs]",
            CustomParser = Parsed.As(text => text is { Length: > 0 and <= 64 } && !text.Any(char.IsControl)
                ? text : throw new FormatException("The CA's name must have 1 to 64 printable characters.")),
        };
        var (folder, days, force) = (Folder("Where ca.crt and ca.key are written."), Days(3650), Force());
        var command = new Command("ca", "Creates a CA for one cluster. Keep ca.key where no node or client can read "
            + "it: its holder can issue any role.") { name, folder, days, force };
        command.SetAction(result => Run(() => Store(
            CertificateAuthority.Create(
                result.GetValue(name) ?? $"akkaraft-ca-{RandomNumberGenerator.GetHexString(6, lowercase: true)}",
                DateTimeOffset.UtcNow, Lifetime(result, days)),
            CertificateFolder.PathsOf(result.GetRequiredValue(folder), CertificateAuthority.Name), null,
            result.GetValue(force))));
        return command;
    }

    static Command Issue()
    {
        var holder = new HolderOptions(
            "The holder's name, for the logs and the files.", "node", "operator", "client");
        var hosts = new Option<string[]>("--host")
        {
            Description = "A host name or IP address of the holder, as others call it; *.DOMAIN for several. May be "
                + "repeated. Required for a node, and for others while the nodes only audit roles.",
            HelpName = "NAME",
            CustomParser = Parsed.AsMany(Host),
        };
        var (folder, days, force) = (Folder("Where NAME.crt, NAME.key and ca.crt are written."), Days(365), Force());
        var authority = AuthorityFolder("--dir");
        var command = new Command("issue", "Issues a certificate with a role.")
            { hosts, folder, authority, days, force };
        holder.AddTo(command);
        command.Validators.Add(result =>
        {
            if (holder.KindIn(result) == "node" && result.GetResult(hosts) is null)
                result.AddError("A node's certificate must name its host. Add --host NAME or --host IP.");
        });
        command.SetAction(result => Run(() =>
        {
            var (to, now) = (result.GetRequiredValue(folder), DateTimeOffset.UtcNow);
            using var issuer = CertificateAuthority.Open(result.GetValue(authority) ?? to, now);
            var name = holder.NameIn(result);
            var described = new CertificateHolder(
                CertificateIssuer.SubjectOf(name), holder.RoleIn(result), result.GetValue(hosts) ?? []);
            return Store(issuer.Issue(described, now, Lifetime(result, days)), CertificateFolder.PathsOf(to, name),
                issuer, result.GetValue(force));
        }));
        return command;
    }

    static Command Renew()
    {
        var file = new Argument<string>("file") { Description = "The certificate to renew, such as tls/node1.crt." };
        var folder = new Option<string?>("--dir")
            { Description = "Where the new files are written. [default: in place, with --force]", HelpName = "FOLDER" };
        var (authority, days, force) = (AuthorityFolder("the certificate's folder"), Days(365), Force());
        var command = new Command("renew", "Issues a certificate with the same name, role and hosts, and a new key. A "
            + "running process uses the new files at its next connection.") { file, folder, authority, days, force };
        command.SetAction(result => Run(() =>
        {
            var (path, now) = (result.GetRequiredValue(file), DateTimeOffset.UtcNow);
            var (old, beside) = (CertificateFolder.Read(path)[0], FolderOf(path));
            using var issuer = CertificateAuthority.Open(result.GetValue(authority) ?? beside, now);
            if (CertificateFolder.ReadPem(path).Blocks.Any(block => block.IsKey))
                throw new FormatException($"{path} also has a key, which a renewal would remove. Split it first.");
            // Otherwise anyone could have a role of their own choice renewed.
            if (!issuer.HasIssued(old))
                throw new FormatException($"This CA has not issued {path}. Name its own CA with --ca, or issue a new "
                    + "certificate with akkaraft certs issue.");
            var identity = PeerIdentity.Of(old, []);
            var role = identity.Role ?? throw new FormatException($"{path} cannot be renewed: {identity.WhyNoRole}");
            var to = Path.Combine(result.GetValue(folder) ?? beside, Path.GetFileName(path));
            Store(issuer.Issue(new(old.SubjectName, role, CertificateProblem.Hosts(old)), now, Lifetime(result, days)),
                (to, KeyBeside(to)), issuer, result.GetValue(force));
            Console.WriteLine($"The old certificate is valid until {old.NotAfter.ToUniversalTime():u}. To refuse it "
                + $"earlier, add this line to the deny list:{Environment.NewLine}{identity.Key}");
            return ExitCodes.Done;
        }));
        return command;
    }

    static Command Explain()
    {
        var file = new Argument<string>("file") { Description = "A certificate, such as tls/node1.crt." };
        var authority = new Option<string?>("--ca")
            { Description = "The CA's folder or certificate. [default: ca.crt beside the file]", HelpName = "PATH" };
        var command = new Command("explain", "Shows a certificate's role, hosts, validity and key. Exit code 1 if "
            + "nodes that enforce roles would refuse it.") { file, authority };
        command.SetAction(result => Run(outcome: "", command: () =>
        {
            var (path, named) = (result.GetRequiredValue(file), result.GetValue(authority));
            var chain = CertificateFolder.Read(path);
            var trusted = File.Exists(named) ? named : AuthorityIn(named ?? FolderOf(path));
            var report = CertificateReport.Of(
                chain, named is not null || File.Exists(trusted) ? trusted : null, DateTimeOffset.UtcNow);
            Console.WriteLine(report.Text);
            foreach (var problem in report.Problems) Console.WriteLine($"problem  {problem}");
            return report.Problems.Count == 0 ? ExitCodes.Done : ExitCodes.DataSaysNo;
        }));
        return command;
    }

    // The key comes first: a running process ignores the pair until the certificate matches it.
    static int Store(IssuedCertificate issued, (string Certificate, string Key) to, CertificateAuthority? issuer,
        bool force)
    {
        List<(string Path, string Text, bool)> files =
            [(to.Key, issued.Key, true), (to.Certificate, issued.Certificate, false)];
        var trusted = AuthorityIn(FolderOf(to.Certificate));
        // One that exists may have two CAs, during a rotation.
        if (issuer is not null && !File.Exists(trusted)) files.Add((trusted, issuer.Trusted, false));
        var keepsOwner = Storage.FileOwner.Of(to.Key) is not null;
        CertificateFolder.Write(files, force);
        var chain = CertificateFolder.Read(to.Certificate);
        var report = CertificateReport.Of(chain, trusted, DateTimeOffset.UtcNow);
        Console.WriteLine($"wrote    {string.Join(", ", files.Select(file => file.Path))}");
        Console.WriteLine(report.Text);
        foreach (var problem in report.Problems) StderrLogger.Say($"Warning: {problem}");
        if (issuer is null) return ExitCodes.Done;
        if (!keepsOwner)
            StderrLogger.Say($"Only the user {Environment.UserName} can read {to.Key}. If its process runs as another "
                + "user, change the file's owner.");
        if (chain[0].NotAfter == issuer.Expiry) StderrLogger.Say("It expires with its CA, which you must rotate then.");
        if (File.Exists(Path.ChangeExtension(trusted, ".key")))
            StderrLogger.Say("The CA's key is in the same folder. Do not copy ca.key to a node or client.");
        return ExitCodes.Done;
    }

    static int Run(Func<int> command, string outcome = " Nothing was written.")
    {
        try
        {
            return command();
        }
        catch (Exception refused) when (refused is FormatException or CryptographicException)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, refused.Message + outcome);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return ExitCodes.Report(ExitCodes.Failure, $"The files cannot be written: {failed.Message}");
        }
    }

    static string FolderOf(string file) => Path.GetDirectoryName(file) is { Length: > 0 } folder ? folder : ".";

    static string AuthorityIn(string folder) =>
        CertificateFolder.PathsOf(folder, CertificateAuthority.Name).Certificate;

    static string KeyBeside(string certificate) =>
        Path.GetFileNameWithoutExtension(certificate)
            .Equals(CertificateAuthority.Name, StringComparison.OrdinalIgnoreCase)
        || Path.GetExtension(certificate).Equals(".key", StringComparison.OrdinalIgnoreCase)
            ? throw new FormatException($"{certificate} has the name of a CA's file or of a key. Rename it first.")
            : Path.ChangeExtension(certificate, ".key");

    static string Host(string text) =>
        Uri.CheckHostName(text.StartsWith("*.", StringComparison.Ordinal) ? text[2..] : text) != UriHostNameType.Unknown
        && !text.Contains("]:", StringComparison.Ordinal) && text is not ("0.0.0.0" or "::")
        // .NET would read 10.0.1 as 10.0.0.1.
        && (text.Contains(':') || (CertificateProblem.AsAddress(text)?.ToString() ?? text) == text) ? text
            : throw new FormatException($"\"{text}\" is not a host. Write the name or IP address that others call, "
                + "without a port.");

    static TimeSpan Lifetime(ParseResult result, Option<int> days) => TimeSpan.FromDays(result.GetValue(days));

    static Option<string> Folder(string description) =>
        new("--dir") { Description = description, HelpName = "FOLDER", DefaultValueFactory = _ => DefaultFolder };

    static Option<string?> AuthorityFolder(string otherwise) =>
        new("--ca") { Description = $"The folder of ca.crt and ca.key. [default: {otherwise}]", HelpName = "FOLDER" };

    static Option<bool> Force() => new("--force") { Description = "Replace existing files." };

    static Option<int> Days(int usual) => new("--days")
    {
        Description = "How long the certificate is valid.",
        DefaultValueFactory = _ => usual,
        CustomParser = Parsed.As(text => int.TryParse(text, CultureInfo.InvariantCulture, out var days)
            && days is > 0 and <= MaxDays ? days : throw new FormatException($"--days must be from 1 to {MaxDays}.")),
    };
}
