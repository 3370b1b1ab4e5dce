using System.Security.AccessControl;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Security.Principal;
using AkkaRaft.Authorization;
using AkkaRaft.Storage;

namespace AkkaRaft.Tool;

/// <summary>Reads and writes the PEM files of <c>certs</c>.</summary>
internal static class CertificateFolder
{
    public static (string Certificate, string Key) PathsOf(string folder, string name) =>
        (Path.Combine(folder, $"{name}.crt"), Path.Combine(folder, $"{name}.key"));

    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static PemFile ReadPem(string path)
    {
        try
        {
            return PemFile.Read(path);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"{path} cannot be read: {cause.Message}");
        }
    }

    /// <returns>At least one certificate.</returns>
    /// <exception cref="FormatException">The file cannot be read, or has none or a damaged one.</exception>
    public static X509Certificate2Collection Read(string path)
    {
        try
        {
            // Unlike a node, the tool skips nothing: it copies the CA's file, and the copy would lack a certificate.
            return ReadPem(path).Certificates(onSkipped: why => throw new CryptographicException(why));
        }
        catch (CryptographicException unusable)
        {
            throw new FormatException($"{path} cannot be used: {unusable.Message}");
        }
    }

    /// <summary>Writes all files or, if one exists and <paramref name="force"/> is false, none.</summary>
    /// <remarks>Each is renamed into place, in order, so that a running process never reads half of one.</remarks>
    /// <exception cref="FormatException">A file exists.</exception>
    public static void Write(IReadOnlyList<(string Path, string Text, bool IsSecret)> files, bool force)
    {
        foreach (var (path, _, _) in files)
        {
            if (Directory.Exists(path)) throw new FormatException($"{path} is a folder. Choose another name.");
            if (!force && Path.Exists(path)) throw new FormatException($"{path} exists. To replace it, add --force.");
        }

        var staged = files.Select(file => $"{file.Path}.{RandomNumberGenerator.GetHexString(8)}.tmp").ToList();
        try
        {
            foreach (var (file, temporary) in files.Zip(staged))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(temporary))!);
                using var stream = file.IsSecret ? CreateSecret(temporary) : File.Open(temporary, FileMode.CreateNew);
                if (File.Exists(file.Path)) KeepAccess(file.Path, stream, file.IsSecret);
                stream.Write(Encoding.UTF8.GetBytes(file.Text));
                stream.Flush(flushToDisk: true);
            }

            foreach (var (file, temporary) in files.Zip(staged)) File.Move(temporary, file.Path, force);
        }
        finally
        {
            foreach (var temporary in staged.Where(File.Exists)) File.Delete(temporary);
        }
    }

    // Root usually renews the files, and the service must still be able to read them. But a key that every user could
    // read does not pass that on.
    static void KeepAccess(string replaced, FileStream file, bool isSecret)
    {
        if (OperatingSystem.IsWindows())
        {
            var security = new FileInfo(replaced).GetAccessControl(AccessControlSections.Access);
            if (!security.AreAccessRulesProtected) return;
            // Only rules that are marked as changed are written.
            security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
            new FileInfo(file.Name).SetAccessControl(security);
            return;
        }

        var mode = File.GetUnixFileMode(replaced);
        var keepsOwner = FileOwner.Of(replaced)?.TryAssign(file.SafeFileHandle);
        if (keepsOwner != true)
            StderrLogger.Say($"The new {replaced} cannot get the owner and group of the old file. Check that the "
                + "service can read it.");
        else if (isSecret && mode.HasFlag(UnixFileMode.OtherRead))
            StderrLogger.Say($"Every user could read the old {replaced}, but only its owner and group can read the new "
                + "one. Check that the service is one of them.");
        if (isSecret)
            mode &= UnixFileMode.UserRead | UnixFileMode.UserWrite | (keepsOwner == true ? UnixFileMode.GroupRead : 0);
        new FilePermissions(mode, Owner: null).ApplyTo(file.SafeFileHandle);
    }

    // The permissions are set at creation: whoever opened the file before a later change could still read it.
    static FileStream CreateSecret(string path)
    {
        if (!OperatingSystem.IsWindows())
        {
            return new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
        }

        using var owner = WindowsIdentity.GetCurrent();
        var security = new FileSecurity();
        security.SetAccessRuleProtection(isProtected: true, preserveInheritance: false);
        security.AddAccessRule(new(owner.User!, FileSystemRights.FullControl, AccessControlType.Allow));
        return new FileInfo(path).Create(
            FileMode.CreateNew, FileSystemRights.Write, FileShare.None, bufferSize: 4096, FileOptions.None, security);
    }
}
