namespace AkkaRaft.Coordination;

/// <summary>A write would have grown the store beyond its quota. Nothing was changed.</summary>
public sealed class QuotaExceededException : InvalidOperationException
{
    internal QuotaExceededException(KeyQuota quota) : base($"The store uses {quota.UsedBytes} of its "
        + $"{quota.LimitBytes} bytes, and this write does not fit. Nothing was changed. Delete keys, or call "
        + "SetQuota.") =>
        Quota = quota;

    /// <summary>The size and the limit at that time.</summary>
    public KeyQuota Quota { get; }
}

/// <summary>A key was to be bound to a lease that has ended. Nothing was changed.</summary>
public sealed class LeaseEndedException : InvalidOperationException
{
    internal LeaseEndedException(long lease) : base($"The lease {lease} has ended, or is from before a restore. "
        + "Nothing was changed. Grant a new lease, and write its keys again.")
    {
    }
}

/// <summary>A watch cannot continue after a revision. Read the keys again, and watch after that page.</summary>
public sealed class RevisionCompactedException : InvalidOperationException
{
    internal RevisionCompactedException(long revision, Exception? cause = null) : base($"The changes after revision "
        + $"{revision} are no longer retained, or it is from before a restore or of another group. Read the keys "
        + "again, and watch after the revision of that page.", cause)
    {
    }
}
