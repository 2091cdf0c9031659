using Quorum.Foundation;

namespace Quorum.Certificates;

/// <summary>What a deployment has done about the certificates that were due.</summary>
internal sealed record Renewed(IReadOnlyList<string> Done)
{
    public static Renewed Nothing { get; } = new([]);

    public bool LacksCaKey { get; init; }

    public StageOutcome AddTo(StageOutcome outcome)
    {
        if (LacksCaKey)
            return outcome
                .Warn("the certificates are due, but nothing can sign them: the CA's key is not in SSM")
                .Advising($"{Advice.RotateSecrets} makes a new CA and new certificates");

        if (Done is []) return outcome;

        return outcome with { Result = StageResult.Changed, Summary = string.Join("; ", [outcome.Summary, .. Done]) };
    }
}
