using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

public sealed class AnswerDeliveryTests : Akka.TestKit.Xunit2.TestKit
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_caller_that_blocks_holds_up_neither_other_answers_nor_its_own_next_request()
    {
        var delivery = new AnswerDelivery();
        // Also while batching is suspended, and after that.
        for (var message = 0; message < 8; message++)
        {
            var (gate, second) = (new ManualResetEventSlim(), new TaskCompletionSource());
            delivery.Add(new Caller(() =>
            {
                AnswerBatch.NotifyOfArrival(TestActor);
                gate.Wait(2 * Patience);
            }));
            delivery.Add(new Caller(second.SetResult));

            delivery.Send();

            await second.Task.WaitAsync(Patience);
            await ExpectMsgAsync<OperationsArrived>(Patience);
            gate.Set();
        }
    }

    [Fact]
    public void The_actor_is_notified_of_new_requests_when_all_callers_have_their_answers()
    {
        new AnswerBatch([new Caller(() => AnswerBatch.NotifyOfArrival(TestActor)), new Caller(() => TestActor.Tell(2))])
            .Execute();

        ExpectMsg(2, Patience);
        ExpectMsg<OperationsArrived>(Patience);
    }

    sealed class Caller(Action afterAwait) : IThreadPoolWorkItem
    {
        public void Execute() => afterAwait();
    }
}
