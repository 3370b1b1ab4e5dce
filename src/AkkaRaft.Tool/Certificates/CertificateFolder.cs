using System.Security.AccessControl;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Security.Principal;

namespace AkkaRaft.Tool;

/// <summary>Reads and writes the PEM files of <c>certs</c>.</summary>
internal static class CertificateFolder
{
    /// <summary>Far more than any chain; it keeps a device or a backup from being read into memory.</summary>
    const int MaxChars = 1 << 20;

    public static (string Certificate, string Key) PathsOf(string folder, string name) =>
        (Path.Combine(folder, $"{name}.crt"), Path.Combine(folder, $"{name}.key"));

    /// <exception cref="FormatException">The file cannot be read.</exception>
    public static string ReadText(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[MaxChars];
            return new string(text, 0, reader.ReadBlock(text));
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new FormatException($"{path} cannot be read: {cause.Message}");
        }
    }

    /// <returns>At least one certificate.</returns>
    /// <exception cref="FormatException">The file cannot be read, or has none.</exception>
    public static X509Certificate2Collection Read(string path)
    {
        X509Certificate2Collection all = [];
        try
        {
            all.ImportFromPem(ReadText(path));
        }
        catch (CryptographicException corrupt)
        {
            throw new FormatException($"{path} has a corrupt certificate: {corrupt.Message}");
        }

        return all.Count > 0 ? all : throw new FormatException(
            $"{path} has no certificate. It must be a PEM file, with a line -----BEGIN CERTIFICATE-----.");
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
