namespace AkkaRaft.StateMachine;

/// <summary>Tells errors of this process from those of a command, which every node would have alike.</summary>
internal static class ProcessFaults
{
    public static bool Includes(Exception? thrown) => thrown switch
    {
        null => false,
        // An array longer than any process could have.
        OutOfMemoryException when thrown.Message.StartsWith("Array dimensions", StringComparison.Ordinal) => false,
        OutOfMemoryException or InsufficientExecutionStackException or ThreadInterruptedException
            or TypeLoadException or TypeInitializationException or MissingMemberException or BadImageFormatException
            or FileLoadException or InvalidProgramException or RaftInvariantException => true,
        // The runtime names a missing assembly so.
        FileNotFoundException { FileName: { } name } when name.Contains(", Culture=", StringComparison.Ordinal) => true,
        AggregateException several => several.InnerExceptions.Any(Includes),
        _ => Includes(thrown.InnerException),
    };
}
