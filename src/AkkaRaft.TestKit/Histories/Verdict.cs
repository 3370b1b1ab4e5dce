namespace AkkaRaft.TestKit;

/// <summary>The result of checking the clients' operations (<see cref="History"/>).</summary>
public sealed class Verdict
{
    Verdict(string? failure) => Failure = failure;

    /// <summary>The history is correct.</summary>
    public static readonly Verdict Passed = new(failure: null);

    /// <summary>The history is wrong.</summary>
    /// <param name="failure">What is wrong.</param>
    /// <param name="picture">The same as SVG.</param>
    public static Verdict Failed(string failure, string? picture = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(failure);
        return new Verdict(failure) { Picture = picture };
    }

    /// <summary>The check gave up: the history may be wrong.</summary>
    /// <param name="reason">What is known, and what to do.</param>
    public static Verdict Undecided(string reason)
    {
        ArgumentException.ThrowIfNullOrEmpty(reason);
        return new Verdict(reason) { IsUndecided = true };
    }

    /// <summary>Whether the history is definitely correct.</summary>
    public bool IsPassed => Failure is null;

    /// <summary>The check gave up; that does not count as a pass.</summary>
    public bool IsUndecided { get; private init; }

    /// <summary>What is wrong, or why the check gave up; null if it passed.</summary>
    public string? Failure { get; }

    /// <summary>The failure as SVG, if there is one.</summary>
    public string? Picture { get; private init; }
}
