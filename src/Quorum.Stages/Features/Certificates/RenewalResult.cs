using Quorum.Foundation;

namespace Quorum.Features.Certificates;

/// <summary>The certificate renewals that a deployment has performed.</summary>
internal sealed record RenewalResult(IReadOnlyList<string> Summaries)
{
    public static RenewalResult Nothing { get; } = new([]);

    public bool LacksCaKey { get; init; }

    public StageOutcome AddTo(StageOutcome outcome)
    {
        if (LacksCaKey)
            return outcome
                .Warn("the certificates are due for renewal, but cannot be signed: the CA's key is not in SSM")
                .Advising($"create a new CA and new certificates with {Advice.RotateSecrets}");

        if (Summaries is []) return outcome;

        return outcome with { Result = StageResult.Changed, Summary = string.Join("; ", [outcome.Summary, .. Summaries]) };
    }
}
