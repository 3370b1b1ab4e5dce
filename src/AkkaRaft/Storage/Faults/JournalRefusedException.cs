namespace AkkaRaft.Storage;

/// <summary>This process must not use the journal, and retrying cannot help. It carries the remedy.</summary>
internal sealed class JournalRefusedException(string what, string remedy) : Exception(what)
{
    public string Remedy => remedy;
}
