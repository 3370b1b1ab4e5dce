using Akka.Event;
using Akka.Streams;
using Akka.Streams.Stage;
using Akka.Streams.Supervision;

namespace AkkaRaft.Client;

/// <summary>A stream stage that keeps several calls in flight, and emits their outcomes in order.</summary>
/// <remarks>
/// <c>SelectAsync</c> would do the same, but it reports a task that has failed before the stage looks at it as an
/// <see cref="AggregateException"/>. A <c>catch</c> or a supervision strategy would then miss our exception now and
/// then. Passing failures on as elements is no remedy: <c>SelectAsync</c> would ask for the next command meanwhile.
/// </remarks>
internal sealed class OrderedCalls<TIn, TOut>(int parallelism, Func<TIn, Task<TOut>> call)
    : GraphStage<FlowShape<TIn, TOut>>
{
    public override FlowShape<TIn, TOut> Shape { get; } = new(new("OrderedCalls.in"), new("OrderedCalls.out"));

    protected override GraphStageLogic CreateLogic(Attributes inheritedAttributes)
    {
        var decider = inheritedAttributes.GetAttribute<ActorAttributes.SupervisionStrategy>()?.Decider;
        return new Logic(Shape, parallelism, call, decider ?? Deciders.StoppingDecider);
    }

    sealed class Logic : InAndOutGraphStageLogic
    {
        readonly FlowShape<TIn, TOut> _shape;
        readonly int _parallelism;
        readonly Func<TIn, Task<TOut>> _call;
        readonly Decider _decider;
        readonly Action _onEnded;
        readonly Queue<Task<TOut>> _calls = [];

        public Logic(FlowShape<TIn, TOut> shape, int parallelism, Func<TIn, Task<TOut>> call, Decider decider)
            : base(shape)
        {
            (_shape, _parallelism, _call, _decider) = (shape, parallelism, call, decider);
            _onEnded = GetAsyncCallback(Advance);
            SetHandlers(shape.Inlet, shape.Outlet, this);
        }

        public override void OnPush()
        {
            var task = _call(Grab(_shape.Inlet));
            _calls.Enqueue(task);
            if (!task.IsCompletedSuccessfully) _ = ReportEnd(task);
            Advance();
        }

        public override void OnPull() => Advance();

        public override void OnUpstreamFinish() => Advance();

        async Task ReportEnd(Task task)
        {
            await task.NoContext(ConfigureAwaitOptions.SuppressThrowing);
            _onEnded();
        }

        void Advance()
        {
            // The oldest call's failure needs no demand, and ends the stream before the pull below could replace it.
            while (_calls.TryPeek(out var oldest) && oldest.IsCompleted
                && (IsAvailable(_shape.Outlet) || !oldest.IsCompletedSuccessfully))
            {
                if (!TryEmit(_calls.Dequeue())) return;
            }

            if (IsClosed(_shape.Inlet) && _calls.Count == 0) CompleteStage();
            else if (_calls.Count < _parallelism && !HasBeenPulled(_shape.Inlet)) TryPull(_shape.Inlet);
        }

        /// <returns>False if the stream has failed.</returns>
        bool TryEmit(Task<TOut> ended)
        {
            try
            {
                Push(_shape.Outlet, ended.GetAwaiter().GetResult());
                return true;
            }
            catch (Exception failure)
            {
                var directive = _decider(failure);
                Log.Error(failure, "A command of a stream has failed. The supervision strategy says: {0}.", directive);
                if (directive == Directive.Stop) FailStage(failure);
                return directive != Directive.Stop;
            }
        }
    }
}
