using System.Text;

namespace AkkaRaft.Samples.Common;

/// <summary>Checks values for state machines. Never throws: a client may propose anything.</summary>
public static class StoredValue
{
    /// <summary>In UTF-8. With a key it fits into a command of 64 KiB.</summary>
    public const int MaxBytes = 60 * 1024;

    /// <summary>Reads a JSON value; returns a refusal, or null.</summary>
    public static Answer? Read(string? text, out string value)
    {
        value = JsonValue.Null;
        if (!JsonValue.TryParse(text ?? "", out var read, out var error)) return Answer.Refused(error);
        value = read;
        return null;
    }

    /// <summary>The same for a value to store.</summary>
    public static Answer? ReadNew(string? text, out string value) =>
        Read(text, out value) is { } unreadable ? unreadable
        : value == JsonValue.Null ? Answer.Refused("JSON null cannot be stored: it denotes an absent value.")
        : Encoding.UTF8.GetByteCount(value) > MaxBytes ? Answer.Refused($"The value is longer than {MaxBytes} bytes.")
        : null;
}
