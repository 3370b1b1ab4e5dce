namespace AkkaRaft.StateMachine;

/// <summary>Distinguishes errors local to this process from a command's errors, which every node gets.</summary>
internal static class ProcessFaults
{
    public static bool IsOutOfMemory(Exception? thrown) =>
        thrown?.GetBaseException() is OutOfMemoryException cause && Includes(cause);

    public static bool Includes(Exception? thrown) => thrown switch
    {
        null => false,
        // An array longer than any process could have.
        OutOfMemoryException when thrown.Message.StartsWith("Array dimensions", StringComparison.Ordinal) => false,
        OutOfMemoryException or InsufficientExecutionStackException or ThreadInterruptedException
            or TypeLoadException or TypeInitializationException or MissingMemberException or BadImageFormatException
            or FileLoadException or InvalidProgramException or RaftInvariantException => true,
        // This is how the runtime reports a missing assembly.
        FileNotFoundException { FileName: { } name } when name.Contains(", Culture=", StringComparison.Ordinal) => true,
        AggregateException several => several.InnerExceptions.Any(Includes),
        _ => Includes(thrown.InnerException),
    };
}
