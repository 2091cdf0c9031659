using System.Text.Json.Serialization;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Verification;

/// <summary>One named condition for a successful deployment. Pure: it only judges what was read.</summary>
/// <param name="Name">Name in reports. Must keep its meaning.</param>
/// <param name="Group">Branch of the tree.</param>
/// <param name="Remedy">What to do when it fails, with the command.</param>
internal sealed record VerifyCheck(string Name, string Group, string Remedy, Func<VerifyFacts, Finding> Judge);

/// <param name="Remedy">Empty unless it failed.</param>
internal sealed record VerifiedCheck(string Name, string Group, Verdict Verdict, string Evidence, string Remedy)
{
    [JsonIgnore]
    public string Mark => Verdict switch { Verdict.Pass => "[OK]", Verdict.Fail => "[NG]", _ => "[SKIP]" };
}

internal sealed record VerifyResult(DateTimeOffset At, TimeSpan Took, IReadOnlyList<VerifiedCheck> Checks)
{
    public static VerifyResult Of(VerifyFacts facts, IEnumerable<VerifyCheck> checks, DateTimeOffset at, TimeSpan took)
    {
        var made = new List<VerifiedCheck>();
        foreach (var check in checks)
        {
            var finding = check.Judge(facts);
            var remedy = finding.Verdict == Verdict.Fail ? check.Remedy : "";
            made.Add(new(check.Name, check.Group, finding.Verdict, finding.Evidence, remedy));
        }
        return new(at, took, made);
    }

    public void ReportTo(IProgress<StageProgress> progress)
    {
        foreach (var check in Checks) progress.Report(new(check.Name, check.Mark, null, check.Evidence));
    }

    public IEnumerable<string> Names(Verdict verdict) => Checks.Where(check => check.Verdict == verdict).Select(check => check.Name);

    /// <param name="headline">Before the failed checks.</param>
    /// <param name="otherwise">Another way out than each check's remedy.</param>
    /// <returns>All failed checks, each with its remedy, and this result as the evidence. Null if none failed.</returns>
    public StageException? Refusal(string headline, Func<IEnumerable<string>, string>? otherwise = null)
    {
        var failed = Checks.Where(check => check.Verdict == Verdict.Fail).ToList();
        if (failed.Count == 0) return null;
        var ways = failed.Select(check => $"{check.Name}: {check.Remedy}");
        if (otherwise is not null) ways = ways.Append(otherwise(failed.Select(check => check.Name)));
        return new(
            $"{headline}: {string.Join(Environment.NewLine, failed.Select(check => $"{check.Name}: {check.Evidence}"))}",
            string.Join(Environment.NewLine, ways))
        {
            Evidence = this,
        };
    }
}

[JsonSourceGenerationOptions(WriteIndented = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(VerifyResult))]
internal sealed partial class VerifyJson : JsonSerializerContext;
