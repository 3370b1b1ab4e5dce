namespace AkkaRaft.Client;

/// <summary>
/// Counts the commands of one unit of work, such as an HTTP request, that are applied or may be. An error describes
/// only its own operation, so it cannot tell whether the whole unit is safe to repeat.
/// </summary>
internal sealed class CommandEffects
{
    int _count;
    int _withoutKey;

    /// <summary>Those of the caller's unit of work; null if nobody counts them.</summary>
    public static AsyncLocal<CommandEffects?> Current { get; } = new();

    /// <summary>The commands that were sent, except those that definitely were not applied.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether all of them have an idempotency key.</summary>
    public bool AreRepeatable => Volatile.Read(ref _withoutKey) == 0;

    /// <summary>Sends a command. It counts from now on, because the caller may fail without awaiting it.</summary>
    public async Task<StateAnswer> Submit(RequestChannel channel, CommandOrQuery command,
        CancellationToken cancellation)
    {
        Add(command, 1);
        try
        {
            return await channel.Submit(command, cancellation).NoContext();
        }
        catch (Exception error) when (error is IRaftFailure { Outcome: RaftOutcome.NotApplied })
        {
            Add(command, -1);
            throw;
        }
    }

    void Add(CommandOrQuery command, int change)
    {
        Interlocked.Add(ref _count, change);
        if (!command.HasKey) Interlocked.Add(ref _withoutKey, change);
    }
}
