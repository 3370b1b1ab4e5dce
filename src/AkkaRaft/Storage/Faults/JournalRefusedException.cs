namespace AkkaRaft.Storage;

/// <summary>This process must not use the journal, and a retry cannot help. Has advice for operators.</summary>
internal sealed class JournalRefusedException(string what, string remedy) : Exception(what)
{
    public string Remedy => remedy;
}
