using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>Lets a handler call code that has an asynchronous signature, but never waits, such as MediatR.</summary>
/// <remarks>
/// <c>Result</c> and <c>Wait()</c> would block the whole group if that code began to wait for I/O. These methods fail
/// the command or query instead, even if its handler catches the exception.
/// </remarks>
public static class HandlerTasks
{
    /// <summary>The result of a task that has completed. If the task has failed, this throws its exception.</summary>
    /// <typeparam name="T">The type of the result.</typeparam>
    /// <param name="task">What the code has returned.</param>
    /// <exception cref="InvalidOperationException">The task has not completed.</exception>
    public static T ResultNow<T>(this Task<T> task) => new ValueTask<T>(task).ResultNow();

    /// <inheritdoc cref="ResultNow{T}(Task{T})" />
    public static T ResultNow<T>(this ValueTask<T> task) =>
        task.IsCompleted ? task.GetAwaiter().GetResult() : throw Awaited();

    /// <summary>Requires that a task has completed. If the task has failed, this throws its exception.</summary>
    /// <inheritdoc cref="ResultNow{T}(Task{T})" path="/param|/exception" />
    public static void ResultNow(this Task task) => new ValueTask(task).ResultNow();

    /// <inheritdoc cref="ResultNow(Task)" />
    public static void ResultNow(this ValueTask task)
    {
        if (!task.IsCompleted) throw Awaited();
        task.GetAwaiter().GetResult();
    }

    static Exception Awaited()
    {
        var error = Misuse.Error("ResultNow() got a task that has not completed, so its code really awaited. A handler "
            + "cannot wait. Do the I/O before you propose the command, or send a message to an outbox.");
        return HandlerRun.Current?.Fail(error) ?? error;
    }
}
