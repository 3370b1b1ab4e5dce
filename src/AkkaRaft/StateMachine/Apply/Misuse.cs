namespace AkkaRaft.StateMachine;

/// <summary>
/// The errors that the library throws into a handler that uses it wrongly. They are marked, because domain code throws
/// the same type, and <c>Refuse&lt;InvalidOperationException&gt;</c> must not turn a bug into a refusal.
/// </summary>
/// <remarks>A subclass would change the type name that callers see, and that sessions store.</remarks>
internal static class Misuse
{
    const string Mark = "AkkaRaft.Misuse";

    public static InvalidOperationException Error(string message, Exception? cause = null) =>
        new(message, cause) { Data = { [Mark] = true } };

    public static bool Is(Exception error) =>
        error.GetType() == typeof(InvalidOperationException) && error.Data.Contains(Mark);
}
