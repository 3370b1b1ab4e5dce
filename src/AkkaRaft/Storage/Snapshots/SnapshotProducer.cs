using System.Buffers;
using Akka.Actor;

namespace AkkaRaft.Storage;

/// <summary>
/// An actor that enumerates the content of the node's own snapshot, and sends it to the store in pieces. It is
/// rate-limited, because the log needs the same disk, except as far as the node asks it to hurry.
/// </summary>
internal sealed class SnapshotProducer : UntypedActor, IWithTimers
{
    static readonly TimeSpan MaxCatchUp = TimeSpan.FromMilliseconds(20);

    readonly IAsyncEnumerator<ReadOnlyMemory<byte>> _content;
    readonly SnapshotOptions _options;
    readonly CancellationTokenSource _cancelled = new();

    // Reused: the store copies a piece before it asks for the next, and large arrays are freed only by full
    // collections.
    readonly ArrayBufferWriter<byte> _piece = new();

    // The rest of the current item. An item may be the entire state, and must be rate-limited too.
    ReadOnlyMemory<byte> _rest;
    TimeSpan _nextAt;
    int _written;
    long _length;
    long _hurryTo;
    bool _ended;
    bool _producing;

    public SnapshotProducer(IAsyncEnumerable<ReadOnlyMemory<byte>> content, SnapshotOptions options)
    {
        _content = content.GetAsyncEnumerator(_cancelled.Token);
        _options = options;
    }

    public static Props Props(IAsyncEnumerable<ReadOnlyMemory<byte>> content, SnapshotOptions options) =>
        Akka.Actor.Props.Create(typeof(SnapshotProducer), content, options);

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Self.Tell(new Next());

    protected override void PostStop()
    {
        _cancelled.Cancel();
        if (!_producing && !_ended) _ = _content.DisposeAsync().AsTask();
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Next:
                RunTask(Produce);
                break;
            case PieceTaken:
                ScheduleNext();
                break;
            case HurrySnapshot hurry:
                _hurryTo = hurry.Length;
                if (_length >= _hurryTo || !Timers.IsTimerActive(nameof(Next))) break;
                Timers.Cancel(nameof(Next));
                ScheduleNext();
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    async Task Produce()
    {
        var parent = Context.Parent;
        var self = Self;
        _producing = true;
        try
        {
            _piece.ResetWrittenCount();
            while (!_ended && _piece.WrittenCount < _options.RowBytes)
            {
                if (_rest.IsEmpty)
                {
                    _ended = !await _content.MoveNextAsync();
                    if (!_ended) _rest = _content.Current;
                    continue;
                }

                var length = Math.Min(_rest.Length, _options.RowBytes - _piece.WrittenCount);
                _piece.Write(_rest.Span[..length]);
                _rest = _rest[length..];
            }

            if (_ended) await _content.DisposeAsync();
            _written = _piece.WrittenCount;
            _length += _written;
            parent.Tell(new Piece(_piece.WrittenMemory, _ended), self);
        }
        catch (Exception cause)
        {
            parent.Tell(new ContentFailed(UserErrors.Capture(cause)), self);
        }
        finally
        {
            _producing = false;
        }

        if (_cancelled.IsCancellationRequested && !_ended) await _content.DisposeAsync();
    }

    void ScheduleNext()
    {
        var now = _options.Time.GetElapsedTime(0);
        // Compensates for a late timer, but must not flood the disk after a stall.
        var earliest = now - MaxCatchUp;
        _nextAt = _length < _hurryTo ? now
            : (_nextAt > earliest ? _nextAt : earliest) + TimeSpan.FromSeconds((double)_written / _options.WriteRate);
        var wait = _nextAt - now;
        // Akka's timers are no finer than 10 ms.
        if (wait > TimeSpan.FromMilliseconds(5)) Timers.StartSingleTimer(nameof(Next), new Next(), wait);
        else Self.Tell(new Next());
    }

    /// <summary>Producer to store; the last piece may be empty.</summary>
    internal sealed record Piece(ReadOnlyMemory<byte> Bytes, bool IsLast) : INoSerializationVerificationNeeded;

    internal sealed record PieceTaken : INoSerializationVerificationNeeded;

    internal sealed record ContentFailed(Exception Cause) : INoSerializationVerificationNeeded;

    sealed record Next : INoSerializationVerificationNeeded;
}
