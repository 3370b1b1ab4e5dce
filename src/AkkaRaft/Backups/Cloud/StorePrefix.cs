namespace AkkaRaft.Backups;

/// <summary>The folder of a bucket or container in which a store keeps its files.</summary>
internal static class StorePrefix
{
    /// <summary>What precedes each file's name: nothing, or a path that ends with a slash.</summary>
    /// <param name="prefix">As the user wrote it.</param>
    /// <param name="service">Names the service in the error.</param>
    /// <exception cref="FormatException">The prefix has two slashes in a row.</exception>
    public static string Of(string prefix, string service)
    {
        var folder = prefix.Trim('/') is { Length: > 0 } path ? $"{path}/" : "";
        // Some servers merge the slashes of a key but not those of a listing, which would then be empty.
        if (folder.Contains("//", StringComparison.Ordinal))
            throw new FormatException($"The {service} prefix {folder} has two slashes in a row. Write one. If the "
                + "store has backups whose keys contain both slashes, copy them to the new prefix first.");
        return folder;
    }
}
