using Quorum.Base.Input.Settings;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Rollout.Rules;

namespace Quorum.Features.Verification;

/// <summary>What <c>--skip-rules</c> may name: rules of the roll, and checks that a deployment makes before it changes anything.</summary>
internal static class SkippableRules
{
    /// <summary>Takes a snapshot before a version change. No rule of the roll, but left out and recorded in the same way.</summary>
    public const string SnapshotBeforeUpgrade = "snapshot-before-upgrade";

    /// <summary>What the Upgrade Assistant calls critical before a new major version. Indices that are too old are never skipped.</summary>
    public const string UpgradeAssistant = "upgrade-assistant";

    public static IReadOnlyList<string> Names { get; } =
    [
        .. AllRules.InOrder.Where(rule => rule.CanBeSwitchedOff).Select(rule => rule.Name)
            .Append(SnapshotBeforeUpgrade)
            .Append(UpgradeAssistant)
            .Append(ImageSignature.Rule)
            .Concat(Preflight.Names)
            .Order(StringComparer.Ordinal),
    ];

    public static IEnumerable<InputProblem> Problems(QuorumSettings settings) => settings.SkipRules
        .Except(Names)
        .Order(StringComparer.Ordinal)
        .Select(name => new InputProblem("SkipRules", name, $"not a rule that can be skipped; choose from: {string.Join(", ", Names)}"));
}
