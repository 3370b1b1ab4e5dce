using System.Globalization;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>
/// Runs the lines of a stream on N clients. Line i goes to client i mod N, which runs its lines in order.
/// </summary>
/// <remarks>
/// Input is read only a little ahead: it ends when the work is nearly done. Lines not started some seconds later fail
/// unsent. If the cluster does not answer, the end of a pipe is still detected, but a file must be read ahead.
/// </remarks>
public sealed class Drive
{
    /// <summary>Lines read ahead for each client.</summary>
    public const int LinesAhead = 16;

    /// <summary>Lines of a file read ahead while no operation succeeds.</summary>
    public const int MaxLinesAhead = 10_000;

    /// <summary>If no operation succeeds for this long, the rest of an input file is read ahead.</summary>
    public static readonly TimeSpan Stall = TimeSpan.FromSeconds(3);

    /// <summary>
    /// How long after the end of the input a line may still start. So the program exits within 10 s plus one
    /// operation's timeout.
    /// </summary>
    public static readonly TimeSpan StartLimit = TimeSpan.FromSeconds(6.5);

    static readonly TimeSpan SpacePoll = TimeSpan.FromMilliseconds(50);

    readonly Func<int, ISampleClient> _clientOf;
    readonly TimeSpan _timeout;
    readonly TimeProvider _time;
    readonly AnswerWriter _output;
    readonly Lane[] _lanes;
    readonly Func<bool>? _hasInputEnded;
    long _lastSuccess;
    long _inputEnd = long.MaxValue;
    int _waiting;

    /// <summary>Creates a run.</summary>
    /// <param name="clients">The number of clients.</param>
    /// <param name="clientOf">Client number i.</param>
    /// <param name="timeout">For each operation.</param>
    /// <param name="output">Gets the answers.</param>
    /// <param name="time">The monotonic clock.</param>
    /// <param name="hasInputEnded">Whether the writer has closed the input; null if unknown.</param>
    public Drive(int clients, Func<int, ISampleClient> clientOf, TimeSpan timeout, AnswerWriter output,
        TimeProvider time, Func<bool>? hasInputEnded)
    {
        ArgumentNullException.ThrowIfNull(time);
        _lanes = [.. Enumerable.Range(0, clients).Select(_ => new Lane())];
        _clientOf = clientOf;
        _timeout = timeout;
        _output = output;
        _time = time;
        _hasInputEnded = hasInputEnded;
        _lastSuccess = time.GetTimestamp();
    }

    /// <summary>Completes when each line is answered.</summary>
    /// <param name="lines">The input; null for a line that is too long.</param>
    /// <exception cref="IOException">The reader of the answers has gone.</exception>
    public async Task Run(IAsyncEnumerable<byte[]?> lines)
    {
        var running = _lanes.Select((lane, i) => Task.Run(() => RunLane(lane, _clientOf(i)))).Append(Dispatch(lines))
            .ToList();
        while (running.Count > 0)
        {
            // The first failure ends the run.
            var ended = await Task.WhenAny([.. running, _output.Writing]);
            await ended;
            running.Remove(ended);
        }

        await _output.Finish();
    }

    async Task Dispatch(IAsyncEnumerable<byte[]?> lines)
    {
        long i = 0;
        await foreach (var bytes in lines)
        {
            var line = bytes is null ? DriveLine.TooLong : DriveLine.Parse(bytes);
            if (line.Error is { } error)
                line = line with { Error = string.Create(CultureInfo.InvariantCulture, $"Line {i + 1}: {error}") };
            var lane = _lanes[i++ % _lanes.Length];
            while (MustWait(lane)) await lane.WaitForSpace(SpacePoll);
            Interlocked.Increment(ref _waiting);
            lane.Add(line);
        }

        // During a stall, the end of a file is detected up to this much later.
        EndOfInput(_hasInputEnded is null && IsStalled ? Stall : TimeSpan.Zero);
        foreach (var lane in _lanes) lane.Close();
    }

    bool MustWait(Lane lane)
    {
        if (lane.Waiting < LinesAhead) return false;
        if (_hasInputEnded is null) return !IsStalled || Volatile.Read(ref _waiting) >= MaxLinesAhead;
        if (_hasInputEnded()) EndOfInput(TimeSpan.Zero);
        return true;
    }

    bool IsStalled => _time.GetElapsedTime(Volatile.Read(ref _lastSuccess)) >= Stall;

    void EndOfInput(TimeSpan ago)
    {
        if (Volatile.Read(ref _inputEnd) == long.MaxValue)
            Volatile.Write(ref _inputEnd, _time.GetTimestamp() - (long)(ago.TotalSeconds * _time.TimestampFrequency));
    }

    async Task RunLane(Lane lane, ISampleClient client)
    {
        await foreach (var line in lane.Take())
        {
            if (_output.IsBroken) return;
            Interlocked.Decrement(ref _waiting);
            await _output.Write(await RunLine(line, client));
        }
    }

    async Task<DriveAnswer> RunLine(DriveLine line, ISampleClient client)
    {
        var start = Now;
        if (line.Operation is null) return Failed(line.Error!);
        if (IsTooLate)
            return Failed(string.Create(
                CultureInfo.InvariantCulture,
                $"It was not started: the input ended more than {StartLimit.TotalSeconds} s before its turn."));

        var outcome = await client.Run(line.Operation, _timeout, line.Read);
        var answer = new DriveAnswer(line.Id, outcome, start, Now);
        if (outcome.Kind == OutcomeKind.Ok) Volatile.Write(ref _lastSuccess, _time.GetTimestamp());
        return answer;

        DriveAnswer Failed(string error) => new(line.Id, Outcome<Answer>.Failed(error), start, Now);
    }

    bool IsTooLate =>
        Volatile.Read(ref _inputEnd) is var end and not long.MaxValue && _time.GetElapsedTime(end) > StartLimit;

    // Nanoseconds, computed in integers because floating point would lose the last digits.
    long Now => (long)((Int128)_time.GetTimestamp() * 1_000_000_000 / _time.TimestampFrequency);
}
