using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace AkkaRaft;

/// <summary>
/// A tag names the user in the text of a <see cref="RequestKey"/>. It is valid in an HTTP header, and is taken out of
/// the key before that is hashed. So a key that is built from the text has the digest that it has without a user.
/// </summary>
internal static partial class UserTags
{
    const string Word = "raftuser";

    /// <summary>The tag of a user. A tag stands for its user, so it is its own tag.</summary>
    public static string Of(string user) => Tag().Match(user) is { Success: true } tag && tag.Length == user.Length
        ? user
        : $"~{Word}{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(user)), 0, 16)}";

    /// <summary>Changes what could pass for a tag, so that a caller cannot name another user.</summary>
    public static string Escape(string value) => value.Replace(Word, "raft_user", StringComparison.Ordinal);

    /// <summary>The text without its tags, and its user; null if it has no tag.</summary>
    public static (string Key, string? User) Split(string text)
    {
        if (!text.Contains(Word, StringComparison.Ordinal)) return (text, null);
        // Different tags together are a user of their own, so an added tag gives no access to that user's keys.
        var tags = string.Concat(Tag().Matches(text).Select(tag => tag.Value).Distinct());
        return tags.Length == 0 ? (text, null) : (Tag().Replace(text, ""), tags == Of("") ? "" : tags);
    }

    [GeneratedRegex("~" + Word + "[0-9a-f]{32}")]
    private static partial Regex Tag();
}
