using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using AkkaRaft.Settings.Files;

namespace AkkaRaft;

/// <summary>Reads the configuration of an <see cref="ActorSystem"/>, with environment variables.</summary>
/// <remarks>
/// <para><c>${NODE_ID}</c> must be set; a key with <c>${?PORT}</c> has no effect if the variable is absent. Akka.NET's
/// own parser skips variables silently.</para>
/// <para>Probable mistakes are warnings. They are written to stderr, or passed to the caller's callback.</para>
/// </remarks>
public static class HoconFile
{
    const int MaxIncludes = 16;

    /// <summary>Reads a file.</summary>
    /// <param name="path">The file; it may include others from its folder.</param>
    /// <returns>The configuration for <c>ActorSystem.Create</c>.</returns>
    /// <exception cref="HoconFileException">The file cannot be used; the message says why.</exception>
    public static Config Read(string path) => Read(path, WriteWarning);

    /// <inheritdoc cref="Read(string)" />
    /// <remarks><paramref name="warn"/> gets each warning, a sentence with file and line, instead of stderr.</remarks>
    public static Config Read(string path, Action<string> warn)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        ArgumentNullException.ThrowIfNull(warn);
        return Read(path, HoconText.Read(path), Path.GetDirectoryName(Path.GetFullPath(path))!, warn);
    }

    /// <summary>Reads a text: <c>ConfigurationFactory.ParseString</c> with variables and warnings.</summary>
    /// <param name="text">HOCON; it may include files from the current folder.</param>
    /// <returns>The configuration for <c>ActorSystem.Create</c>.</returns>
    /// <exception cref="HoconFileException">The text cannot be used; the message says why.</exception>
    public static Config Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        return Read("The configuration text", text.TrimStart('\ufeff'), Environment.CurrentDirectory, WriteWarning);
    }

    // No logger exists before the configuration does.
    static void WriteWarning(string warning) => Console.Error.WriteLine($"Warning: {warning}");

    static Config Read(string path, string text, string folder, Action<string> warn)
    {
        var (root, includes) = (new HoconObject(), 0);
        ReadInto(root, path, text, folder, []);
        var value = new HoconValue([root]);
        new HoconResolver(value, Environment.GetEnvironmentVariable).Resolve();
        return new Config(new HoconRoot(value));

        void ReadInto(HoconObject block, string file, string content, string near, ImmutableArray<string> at) =>
            new HoconReader(
                file,
                content,
                at,
                (name, into, names) => Include(name, into, near, [.. names]),
                problem => warn($"{file}, {problem}.")).Read(block);

        void Include(string name, HoconObject into, string near, ImmutableArray<string> at)
        {
            if (++includes > MaxIncludes)
                throw new HoconFileException(path, $"it includes more than {MaxIncludes} files, or itself");
            var other = new[] { near, folder }.Select(parent => Path.Combine(parent, name)).FirstOrDefault(File.Exists)
                ?? throw new HoconFileException(
                    path, $"it includes \"{name}\", and there is no file {Path.Combine(near, name)}");
            ReadInto(into, other, HoconText.Read(other), Path.GetDirectoryName(other)!, at);
        }
    }
}
