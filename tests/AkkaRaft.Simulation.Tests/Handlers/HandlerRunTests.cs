namespace AkkaRaft.Simulation.Tests.Handlers;

/// <summary>A run has its own context, and fails alone when it is stopped.</summary>
public sealed class HandlerRunTests : WorkbenchTest
{
    static readonly AsyncLocal<string> Tenant = new();

    [Theory, InlineData(false), InlineData(true)]
    public void No_ambient_value_leaks_into_a_run_or_out_of_it(bool isQuery)
    {
        Tenant.Value = "of the test";

        Run(_ => Tenant.Value = "of a handler", isQuery);

        Run(_ => Tenant.Value, isQuery).ShouldBeNull();
        Tenant.Value.ShouldBe("of the test");
    }

    [Fact]
    public void A_caller_that_has_suppressed_the_flow_of_its_context_can_restore_it()
    {
        using (ExecutionContext.SuppressFlow()) Query(() => 1).ShouldBe(1);

        ExecutionContext.IsFlowSuppressed().ShouldBeFalse();
    }

    [Theory, InlineData(false), InlineData(true)]
    public void An_endless_recursion_that_reads_tables_fails_alone_and_without_its_trace(bool isQuery)
    {
        AddRanks(1);

        var failure = Should.Throw<RaftException>(() => Run(_ => Depth(), isQuery));

        failure.Message.ShouldContain("used up its stack");
        $"{failure}".Length.ShouldBeLessThan(10_000);
        Query(() => Items.Count).ShouldBe(1);

        int Depth() => Items.ContainsKey(1) ? 1 + Depth() : 0;
    }

    [Fact]
    public void A_task_that_a_failed_run_has_left_behind_reads_no_table()
    {
        var (later, left) = (new TaskCompletionSource(), (Task<int>?)null);
        Should.Throw<CommandFailedException>(() => Command(() =>
        {
            left = later.Task.ContinueWith(_ => Items.Count, TaskContinuationOptions.ExecuteSynchronously);
            Record.Exception(() => left.ResultNow()).ShouldNotBeNull();
        })).Message.ShouldContain("really awaited");

        Command(later.SetResult);

        Should.Throw<OperationCanceledException>(() => left!.ResultNow());
    }

    [Fact]
    public void ResultNow_gives_the_result_or_the_exception_of_a_completed_task()
    {
        Run(_ => Task.FromResult(1).ResultNow() + ValueTask.FromResult(2).ResultNow()).ShouldBe(3);
        Should.Throw<RequestRefusedException>(() =>
            Command(() => Task.FromException(new RequestRefusedException("No.")).ResultNow()));
    }

    public sealed class WithShortLimit() : WorkbenchTest(RaftSettings.Default.WithStallTimeout(5.Milliseconds()))
    {
        [Theory, InlineData(false), InlineData(true)]
        public void The_tester_stops_an_endless_loop_even_if_its_handler_catches_that(bool isQuery) =>
            Should.Throw<RaftException>(() => Run(_ => Record.Exception(() =>
            {
                while (Items.Count == 0) Thread.Yield();
            })!.Message, isQuery)).Message.ShouldContain("was stopped after");

        [Fact]
        public void A_stop_cancels_the_handlers_token_and_rolls_its_writes_back()
        {
            Should.Throw<CommandFailedException>(() => Run(token =>
            {
                Machine.Words["written"] = 1;
                return token.WaitHandle.WaitOne();
            })).ExceptionType.ShouldBe("System.TimeoutException");

            Machine.Words.ShouldBeEmpty();
        }
    }
}
