namespace AkkaRaft.Storage;

/// <summary>This process must not use a journal, though data and database are sound.</summary>
internal sealed class JournalRefusedException(string what, string wayOut) : Exception(what)
{
    public string Remedy => wayOut;
}
