using Quorum.Base.Running;

namespace Quorum.Features.Smoke;

/// <summary>One named property of a healthy cluster. Pure: it only judges an observation.</summary>
/// <param name="Name">Name in reports and <c>--since</c> comparisons. Must keep its meaning.</param>
/// <param name="Remedy">What to do when it fails, with the command.</param>
internal sealed record SmokeCheck(string Name, string Remedy, Func<SmokeObservation, SmokeExpectation, Finding> Judge)
{
    /// <summary>
    /// Whether a failure may disappear by itself after a roll, so that checking again makes sense; false when only a person can fix it.
    /// </summary>
    public Func<SmokeObservation, bool> Settles { get; init; } = _ => true;

    /// <summary>A remedy that fits this observation better than <see cref="Remedy"/>; null when there is none.</summary>
    internal Func<SmokeObservation, SmokeExpectation, string?> BetterRemedy { get; init; } = (_, _) => null;

    internal string RemedyFor(SmokeObservation seen, SmokeExpectation expected) =>
        BetterRemedy(seen, expected) ?? Remedy;
}

/// <summary>All read-only checks in the order of the report.</summary>
internal static class SmokeChecks
{
    public const string WriteProbe = "write-probe";

    /// <summary>The list is made for each use, because the commands in its remedies depend on the run.</summary>
    public static IReadOnlyList<SmokeCheck> All =>
        [.. MembershipChecks.All, .. CoordinationChecks.All, .. DataChecks.All, .. HostChecks.All];

    /// <summary>One finding for each check. When no node answers, only the first check fails and the others are skipped.</summary>
    public static IEnumerable<(SmokeCheck Check, Finding Finding)> Judge(SmokeObservation seen, SmokeExpectation expected)
    {
        var all = All;
        var reached = all[0].Judge(seen, expected);
        return all.Select(check => (check,
            check == all[0] ? reached
            : reached.Verdict == Verdict.Fail ? Finding.Skip("no node responds")
            : check.Judge(seen, expected)));
    }

    /// <summary>Whether checking again makes sense: a failure may disappear by itself.</summary>
    public static bool MayPass(IEnumerable<(SmokeCheck Check, Finding Finding)> judged, SmokeObservation seen) =>
        judged.Any(each => each.Finding.Verdict == Verdict.Fail && each.Check.Settles(seen));
}
