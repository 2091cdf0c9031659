using System.Globalization;

namespace Quorum.Foundation;

/// <summary>The time at which a run's job or its credentials end. The run stops by itself before that, with every node up.</summary>
/// <param name="what">Completes "at 12:00", such as <c>the job ends</c>.</param>
internal sealed class RunEnd(DateTimeOffset at, string what)
{
    public const string JobVariable = "QUORUM_JOB_ENDS", CredentialsVariable = "AWS_CREDENTIAL_EXPIRATION";

    /// <summary>A run needs this long to clean up, to free the lock and to write its report.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(5);

    private static readonly AsyncLocal<RunEnd?> Running = new();

    /// <summary>The runner sets it for a command that changes a cluster. It is null when no end is known.</summary>
    public static RunEnd? Current
    {
        get => Running.Value;
        set => Running.Value = value;
    }

    public DateTimeOffset StopsAt => at - Margin;

    /// <summary>The run has restarted a slot, or has seen its long work copy bytes. So another run would get further.</summary>
    public bool HasProgressed { get; set; }

    /// <param name="usesAws">False on the embedded AWS, where the shell's credentials mean nothing.</param>
    /// <exception cref="StageException">The job's end is no time.</exception>
    public static RunEnd? Read(Func<string, string?> variable, bool usesAws)
    {
        var text = variable(JobVariable);
        var job = TimeOf(text);
        if (job is null && !string.IsNullOrEmpty(text))
            throw new StageException($"{JobVariable} is no time.", "give it seconds since 1970, or a time such as 2027-01-31T18:00:00Z");

        // Credentials that are not in the environment renew themselves.
        var hasSession = usesAws && !string.IsNullOrEmpty(variable("AWS_SESSION_TOKEN"));
        var credentials = hasSession ? TimeOf(variable(CredentialsVariable)) : null;
        if (credentials is { } expiry && !(job <= expiry)) return new(expiry, "the credentials end");

        return job is { } end ? new(end, "the job ends") : null;
    }

    /// <param name="work">What the time is needed for.</param>
    /// <exception cref="OutOfTimeException">Less time is left.</exception>
    public void Require(DateTimeOffset now, TimeSpan needed, string work)
    {
        if (now + needed > StopsAt) throw Stop($"too little time is left for {work}");
    }

    public OutOfTimeException Stop(string why) => new($"Stopped, because {what} at {Durations.Clock(at)} UTC: {why}.");

    private static DateTimeOffset? TimeOf(string? text)
    {
        if (uint.TryParse(text, CultureInfo.InvariantCulture, out var seconds)) return DateTimeOffset.FromUnixTimeSeconds(seconds);

        var isDate = text is { Length: > 10 } && text[4] == '-';
        return isDate && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : null;
    }
}

/// <summary>Like Ctrl+C, this is no failure of the work. So it is no <see cref="StageException"/> until the command has ended.</summary>
internal sealed class OutOfTimeException(string message) : Exception(message)
{
    public StageException AsFailure() => new(Message, $"{Advice.Again} goes on from here", this);
}
