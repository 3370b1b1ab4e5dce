namespace AkkaRaft.Hosting.Starting;

/// <summary>
/// Refuses a setting that is read while the application maps its endpoints. The host has not started then, so
/// <see cref="StartFailure"/> does not watch for refusals yet.
/// </summary>
internal static class EarlyRefusal
{
    /// <summary>An exception that ends the process like any wrong setting, unless it is caught.</summary>
    public static RaftSettingsException Of(string error)
    {
        var refusal = new RaftSettingsException("The host refuses to start.", [error]);
        StartFailure.AddWrongSetting(refusal);
        return refusal;
    }
}
