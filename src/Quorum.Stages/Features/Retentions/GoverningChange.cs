using System.Text.RegularExpressions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Features.Retentions;

/// <summary>A change that <see cref="RetentionRule"/> does not know to be harmless. It needs <c>--allow</c> with its name.</summary>
/// <param name="Id">The beginning of the name, such as <c>ilm-keep</c>.</param>
/// <param name="Subject">What changes, such as "lifecycle policy keep".</param>
internal sealed partial record GoverningChange(string Id, string Subject, RetentionTerms Before, RetentionTerms After)
{
    private const int MaxListed = 5;

    /// <summary>The existing indices, data streams or snapshots that the definition applies to.</summary>
    public IReadOnlyList<string> Data { get; init; } = [];

    /// <summary>Whether somebody has made the cluster keep data longer, and our value is as it was. That blocks nothing.</summary>
    public bool IsHold { get; init; }

    /// <summary>The name approves only this step from one value to another. It has only characters that a job's input accepts.</summary>
    public string Name => Consent.NameOf(NotInAName.Replace(Id, "-"), Id, Before.Hash, After.Hash);

    public bool IsOnlyLongerNow => RetentionRule.Default.IsHarmless(After, Before);

    /// <summary>A phrase that can follow "Deploy would".</summary>
    public string Summary => Words.OneLine($"change the retention of {Subject}: {RetentionRule.Describe(Before, After)}");

    [GeneratedRegex("[^A-Za-z0-9._-]")]
    private static partial Regex NotInAName { get; }

    /// <returns>Null if the change is harmless.</returns>
    public static GoverningChange? Between(string id, string subject, RetentionTerms before, RetentionTerms after) =>
        RetentionRule.Default.IsHarmless(before, after) ? null : new(id, subject, before, after);

    /// <summary>Returns the error for changes that lack their consent, or null if there are none.</summary>
    /// <param name="what">The beginning of the message, such as "Deploying is not safe".</param>
    public static Problem? Refusal(string what, IReadOnlyList<GoverningChange> changes, Consent consent, Advice command)
    {
        if (changes is []) return null;

        var lines = string.Concat(changes.Select(change => $"\n  {change.Name}: {change}"));
        return new(
            $"{what}, because existing data could be deleted sooner. Each of these changes needs --allow with its name:{lines}",
            $"if that is a mistake, correct the retention, then {command}\n"
                + $"to make the listed changes: {consent.CommandAlsoAllowing(changes.Select(change => change.Name), command)}");
    }

    public Problem HoldWarning(Consent consent) => Problem.Warning(
        $"{Subject} stays as it is in the cluster, because Quorum would have to {this}",
        $"declare the cluster's value, or overwrite it: {consent.CommandAlsoAllowing([Name], Advice.Deploy)}");

    public override string ToString() =>
        Data is [] ? Summary : $"{Summary}, which affects the existing {Words.List(Data.Distinct(), MaxListed)}";
}
