using AkkaRaft.AspNetCore;

namespace AkkaRaft.Hosting.Tests.Web;

public sealed class FailureAnswerTests
{
    public static TheoryData<Exception, int, double?> Answers => new()
    {
        { new NotLeaderException("no leader"), 503, 1 },
        { new OverloadedException("too much"), 503, 1 },
        { new OverloadedException("too much", TimeSpan.FromMilliseconds(10)), 503, 1 },
        { new OverloadedException("too much", TimeSpan.FromSeconds(1.2)), 503, 2 },
        { new ClientClosedException("the system ends"), 503, 1 },
        { new CommandNotAgreedException("an update"), 503, 1 },
        { new OutcomeUnknownException("no answer"), 504, null },
        { new OutcomeUnknownException("no answer") { IsQuery = true }, 503, 1 },
        { new ResultUnavailableException("too large", new LogIndex(7)), 500, null },
        { new ResultUnavailableException("too large", new LogIndex(7)) { IsQuery = true }, 500, null },
        { new CommandRejectedException("17 MiB"), 500, null },
        { new QueryFailedException("it threw"), 500, null },
        { new QueryFailedException("a new member") { AwaitsUpgrade = true }, 503, 1 },
        { new ChangesUnavailableException("trimmed", isOtherHistory: false), 410, null },
        { new QueryFailedException("17 MiB") { IsTooLarge = true }, 413, null },
        { new CommandRejectedException("17 MiB") { IsTooLarge = true }, 413, null },
        { new CommandFailedException(RaftOutcome.NotApplied, "it threw", new LogIndex(1), "T", "why"), 500, null },
        { new CommandRejectedException("blank") { KeyError = IdempotencyKeyError.Invalid }, 400, null },
        { new CommandRejectedException("used before") { KeyError = IdempotencyKeyError.Reused }, 422, null },
        { new CommandRejectedException("fields") { KeyError = IdempotencyKeyError.Unsupported }, 500, null },
        { new OutcomeUnknownException("no answer") { HasIdempotencyKey = true }, 504, 1 },
    };

    [Theory, MemberData(nameof(Answers))]
    public void A_response_says_whether_a_retry_is_safe(Exception error, int status, double? retryAfter)
    {
        var answer = FailureAnswer.Of(error, new Client.CommandEffects(), uncounted: null);

        (answer.Status, answer.RetryAfter?.TotalSeconds).ShouldBe((status, retryAfter));
        answer.Detail.ShouldNotContain(error.Message);
    }
}
