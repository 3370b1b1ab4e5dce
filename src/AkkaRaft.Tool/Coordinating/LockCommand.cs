using System.CommandLine;
using System.ComponentModel;
using System.Diagnostics;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary><c>lock NAME -- COMMAND</c>: runs a command while this process holds a lock.</summary>
internal static class LockCommand
{
    /// <summary>
    /// Twice the library's drift bound. The holder gives up earlier by the difference: the time to kill the command.
    /// </summary>
    const double ClockDriftBound = 0.2;

    /// <summary>The exit code if the command cannot be started, as in a shell.</summary>
    const int CannotStart = 127;

    /// <summary>The timeout of each step of leaving the lock's queue, since the group may be down.</summary>
    static readonly TimeSpan LeaveTimeout = TimeSpan.FromSeconds(5);

    public static Command Create(OperatorProgram app)
    {
        var name = KeyArguments.Required("name", "The name of the lock.");
        var words = new Argument<string[]>("command")
            { Description = "After --: the program and its arguments.", Arity = ArgumentArity.ZeroOrMore };
        var lease = new Option<TimeSpan>("--lease")
        {
            Description = "How long the lock outlives this process, from 2s to 1m. The command is killed after about "
                + "two thirds of that without a leader. [default: 10s]",
            HelpName = "TIME",
            CustomParser = Parsed.As(text => DurationText.Parse(text) is { TotalSeconds: >= 2 and <= 60 } time ? time
                : throw new FormatException($"--lease {text} is out of range. It is from 2s to 1m.")),
        };
        var owner = KeyArguments.Bound("--owner", "What others see of this holder. [default: machine and process id]");
        owner.HelpName = "TEXT";
        var command = new Command("lock",
            "Waits for a lock of a coordination group, and runs a command while it holds it: lock NAME -- COMMAND. The "
            + "fencing token is in AKKARAFT_FENCING_TOKEN. The exit code is the command's; 75 if the lock stays taken, "
            + "4 if it is lost, which kills the command.") { name, words, lease, owner };
        var options = new ClientOptionSet(app, CoordinationGroup.Patience);
        options.Timeout.Description = "How long to wait for another holder, such as 1ms or 5m. [default: no limit]";
        options.AddTo(command);
        command.SetAction((result, _) =>
        {
            var before = KeyArguments.ArgumentsBeforeDashes(result);
            var unknown = before.Find(word => word.StartsWith("--", StringComparison.Ordinal));
            if (before.Count != 1 || unknown is not null
                || result.GetValue(words) is not [{ Length: > 0 } program, .. var arguments])
            {
                StderrLogger.Say($"{(unknown is null ? "Which command?" : $"Unknown option \"{unknown}\".")} Give the "
                    + $"name and the options, then --, then the command: {app.Name} lock NAME -- COMMAND.");
                return Task.FromResult(ExitCodes.Usage);
            }

            var holder = new CoordinationOptions { ClockDriftBound = ClockDriftBound };
            holder.LeaseDuration = result.Or(lease, holder.LeaseDuration);
            if (result.GetValue(owner) is { Length: > 0 } text) holder.Owner = text;
            var target = options.Read(result) with { Timeout = CoordinationGroup.Patience };
            return CoordinationGroup.Run(app, target, async client =>
            {
                using var locks = new RaftLocks(client, holder);
                return await Run(locks, result.GetRequiredValue(name),
                    result.Or(options.Timeout, Timeout.InfiniteTimeSpan), new ProcessStartInfo(program, arguments));
            });
        });
        return command;
    }

    static async Task<int> Run(RaftLocks locks, string name, TimeSpan timeout, ProcessStartInfo start)
    {
        using var command = new SupervisedProcess();
        try
        {
            await using var held = await Acquire(locks, name, timeout, command.Interrupted);
            return held is null ? await GiveUp(locks, name, ExitCodes.Busy) : await RunHolding(held, command, start);
        }
        catch (OperationCanceledException) when (command.Interrupted.IsCancellationRequested)
        {
            return await GiveUp(locks, name, command.InterruptedCode);
        }
        catch (RaftException unavailable)
        {
            // Whatever the request's outcome is, the command has not run.
            return ExitCodes.Report(ExitCodes.NotApplied,
                $"The lock {KeyText.Quoted(name)} was not acquired, and the command was not run. "
                + unavailable.Message);
        }
    }

    static async Task<RaftLock?> Acquire(RaftLocks locks, string name, TimeSpan timeout, CancellationToken interrupted)
    {
        if (await locks.TryAcquire(name, TimeSpan.Zero, null, interrupted) is { } free) return free;
        StderrLogger.Say($"waits for the lock {KeyText.Quoted(name)}");
        return await locks.TryAcquire(name, timeout, null, interrupted);
    }

    static async Task<int> GiveUp(RaftLocks locks, string name, int code)
    {
        var holder = "";
        try
        {
            await locks.DisposeAsync().AsTask().WaitAsync(LeaveTimeout);
            holder = await locks.GetHolder(name).WaitAsync(LeaveTimeout) is { } found
                ? $" It is held by {KeyText.Quoted(found.Owner)}."
                : " Nobody holds it now. For a minute after a restore or recovery, no lock is granted.";
        }
        catch (Exception unknown) when (unknown is RaftException or TimeoutException)
        {
            // The queued request expires with its lease.
        }

        return ExitCodes.Report(code,
            $"The lock {KeyText.Quoted(name)} was not acquired, and the command was not run.{holder}");
    }

    static async Task<int> RunHolding(RaftLock held, SupervisedProcess command, ProcessStartInfo start)
    {
        start.Environment["AKKARAFT_LOCK"] = held.Name;
        start.Environment["AKKARAFT_FENCING_TOKEN"] = held.FencingToken.ToString(CultureInfo.InvariantCulture);
        try
        {
            var code = await command.Run(start, held.Lost);
            // After a pause of this process the command may have ended without the lock, before it could be killed.
            if (held.IsHeld) return code;
        }
        catch (Win32Exception failed)
        {
            var why = Directory.Exists(start.FileName) ? "It is a folder"
                : new Win32Exception(failed.NativeErrorCode).Message;
            return ExitCodes.Report(CannotStart,
                $"The command {KeyText.Quoted(start.FileName)} cannot be started: {why}. For shell "
                + "syntax, use sh -c 'COMMAND'.");
        }

        return ExitCodes.Report(ExitCodes.Unknown,
            $"The lock {KeyText.Quoted(held.Name)} was lost, because its lease was not renewed in time. "
            + "The command was killed if it still ran, and may have done a part of its work. Check the group with "
            + "explain, or use a longer --lease.");
    }
}
