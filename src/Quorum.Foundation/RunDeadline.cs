using System.Globalization;

namespace Quorum.Foundation;

/// <summary>
/// A run's deadline: the time when its CI job times out or its credentials expire. The run stops itself before the deadline, with every
/// node running.
/// </summary>
/// <param name="deadlineCause">What happens at the deadline, for use in messages, e.g. <c>the job times out</c>.</param>
internal sealed class RunDeadline(DateTimeOffset deadline, string deadlineCause)
{
    public const string JobEndVariable = "QUORUM_JOB_ENDS", CredentialExpiryVariable = "AWS_CREDENTIAL_EXPIRATION";

    /// <summary>The time to allow for an update of the stack. Pulumi cannot save its state once the credentials have expired.</summary>
    public static readonly TimeSpan StackUpdateTime = TimeSpan.FromMinutes(15);

    /// <summary>The time that a run needs to clean up, release the lock and write its report.</summary>
    private static readonly TimeSpan CleanupMargin = TimeSpan.FromMinutes(5);

    private static readonly AsyncLocal<RunDeadline?> Ambient = new();

    /// <summary>The time by which this run must finish, or null if none is known. Set only for commands that change a cluster.</summary>
    public static RunDeadline? Current
    {
        get => Ambient.Value;
        set => Ambient.Value = value;
    }

    public DateTimeOffset StopsAt => deadline - CleanupMargin;

    /// <summary>The time when the credentials expire, or null if they renew themselves. The job may time out before then.</summary>
    private DateTimeOffset? CredentialExpiry { get; init; }

    /// <summary>
    /// Whether this run has made progress, by restarting a slot or copying data. If a run times out after making progress, it is worth
    /// running the same command again.
    /// </summary>
    public bool HasProgressed { get; set; }

    /// <param name="usesAws">False on the embedded AWS, which does not use the shell's credentials.</param>
    /// <exception cref="StageException">The job's deadline is not a valid time.</exception>
    public static RunDeadline? Read(Func<string, string?> getVariable, bool usesAws)
    {
        var text = getVariable(JobEndVariable);
        var jobDeadline = TimeOf(text);
        if (jobDeadline is null && !string.IsNullOrEmpty(text))
            throw new StageException(
                $"The job's deadline in the environment variable {JobEndVariable} is not a valid time.",
                "set it to seconds since 1970, or to a time such as 2027-01-31T18:00:00Z");

        // Only session credentials in environment variables set a deadline. Other credentials are renewed automatically.
        var hasSession = usesAws && !string.IsNullOrEmpty(getVariable("AWS_SESSION_TOKEN"));
        var credentialExpiry = hasSession ? TimeOf(getVariable(CredentialExpiryVariable)) : null;
        if (credentialExpiry is { } expiry && !(jobDeadline <= expiry))
            return new(expiry, "the credentials expire") { CredentialExpiry = expiry };

        return jobDeadline is { } end ? new(end, "the job times out") { CredentialExpiry = credentialExpiry } : null;
    }

    /// <summary>
    /// Refuses work that the credentials would not outlast. A job's timeout is no reason, because a new job can continue.
    /// </summary>
    /// <param name="activity">What the time is needed for.</param>
    /// <exception cref="StageException">The credentials expire too soon.</exception>
    public void RequireCredentialsFor(DateTimeOffset now, TimeSpan needed, string activity)
    {
        if (CredentialExpiry is not { } expiry || now + needed + CleanupMargin <= expiry) return;

        throw new StageException(
            $"The exported AWS credentials expire at {Durations.Clock(expiry)} UTC and cannot be renewed, "
                + $"but {activity} may take {Words.RoundedDuration(needed + CleanupMargin)}.",
            RenewalRemedy);
    }

    private static Remedy RenewalRemedy =>
        $"{CredentialAdvice.ForExportedCredentials}\n{CredentialAdvice.ForAwsLogin}\nthen: {Advice.Rerun}";

    /// <param name="activity">What the time is needed for.</param>
    /// <exception cref="OutOfTimeException">The remaining time is shorter than the time needed.</exception>
    public void RequireTime(DateTimeOffset now, TimeSpan needed, string activity)
    {
        if (now + needed > StopsAt) throw StopException($"too little time is left for {activity}");
    }

    public OutOfTimeException StopException(string why) =>
        new($"Stopped, because {deadlineCause} at {Durations.Clock(deadline)} UTC: {why}.", ResumeRemedy);

    private Remedy ResumeRemedy => CredentialExpiry == deadline ? RenewalRemedy : (Remedy)$"to resume, run {Advice.Rerun}";

    private static DateTimeOffset? TimeOf(string? text)
    {
        if (uint.TryParse(text, CultureInfo.InvariantCulture, out var seconds)) return DateTimeOffset.FromUnixTimeSeconds(seconds);

        var isDate = text is { Length: > 10 } && text[4] == '-';
        return isDate && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
    }
}

/// <summary>
/// Stops a run that is near its deadline. The running command treats this exception like Ctrl+C, not as a failure. It is converted to a
/// <see cref="StageException"/> only after the command has stopped.
/// </summary>
internal sealed class OutOfTimeException(string message, Remedy remedy) : Exception(message)
{
    public StageException AsFailure() => new(Message, remedy, this);
}
