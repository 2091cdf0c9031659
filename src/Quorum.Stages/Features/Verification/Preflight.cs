using System.Collections.Immutable;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>
/// The checks of Verify that a deployment runs by itself: cheap ones that prevent a failure half-way. The account is checked before the
/// first change on AWS. What the slots' tasks need is checked right before the roll, because ProvisionInfra repairs most of it. Slots,
/// agents and volumes are not checked here: the roll has its own rules for them.
/// </summary>
internal static class Preflight
{
    public static IReadOnlyList<string> BeforeTheFirstChange { get; } = ["account", "not-root"];

    public static IReadOnlyList<string> BeforeTheRoll { get; } = ["execution-role", "image", "secrets", "kms-key", "log-stream", "bastion"];

    /// <summary>Names of all checks. Each can be skipped by name, like a rule of the roll.</summary>
    public static IEnumerable<string> Names => [.. BeforeTheFirstChange, .. BeforeTheRoll];

    /// <param name="names">Names of the checks to run.</param>
    /// <param name="skipped">Names of skipped rules; the result mentions them.</param>
    public static PreflightResult Run(VerifyFacts facts, IReadOnlyList<string> names, ImmutableHashSet<string> skipped)
    {
        var checks = VerifyChecks.All.Where(check => names.Contains(check.Name) && !skipped.Contains(check.Name));
        var made = VerifyResult.Of(facts, checks, default, default);
        // Skipping the check of the account is not offered: the run would change another account.
        var refusal = made.Refusal(
            "A check stopped the run. Nothing was changed yet", names.Intersect(BeforeTheFirstChange).Any() ? null : OrSkip);
        (string What, IEnumerable<string> Names)[] parts =
        [
            ("passed", made.Names(Verdict.Pass)),
            ("not checked", made.Names(Verdict.Skip)),
            ("skipped on request", names.Where(skipped.Contains)),
        ];
        var told = parts.Where(part => part.Names.Any()).Select(part => $"{part.What}: {string.Join(", ", part.Names)}");
        return new(made, Problem.Of(refusal), new("Conditions", string.Join("; ", told)));
    }

    private static string OrSkip(IEnumerable<string> failed) =>
        $"or, if you know that the check is wrong: {Advice.Rerun.With("--skip-rules", string.Join('+', failed))}";
}

/// <param name="Refusal">All failed checks, each with its remedy. Null if none failed.</param>
/// <param name="Note">What was checked, for the stage's outcome.</param>
internal sealed record PreflightResult(VerifyResult Checks, Problem? Refusal, KeyValuePair<string, string> Note);
