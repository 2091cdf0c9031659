using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.LocalCloud.Oci;

namespace Quorum.LocalCloud.Ecr;

/// <param name="CountNumber">More images than this, or older than this many days.</param>
internal sealed record LifecycleSelection(
    string TagStatus, string CountType, int CountNumber, string? CountUnit = null, IReadOnlyList<string>? TagPrefixList = null)
{
    public bool ByAge => CountType == "sinceImagePushed";

    public bool Selects(IReadOnlyCollection<string> tags) => TagStatus switch
    {
        "any" => true,
        "untagged" => tags.Count == 0,
        _ => tags.Count > 0 && TagPrefixList!.All(prefix => tags.Any(tag => tag.StartsWith(prefix, StringComparison.Ordinal))),
    };
}

internal sealed record LifecycleAction(string Type);

internal sealed record LifecycleRule(int RulePriority, LifecycleSelection Selection, LifecycleAction Action, string? Description = null);

/// <summary>A lifecycle policy, read and checked as ECR does. What is not modelled is refused by its name.</summary>
internal sealed record LifecycleRules(IReadOnlyList<LifecycleRule> Rules)
{
    private const int MaxLength = 30_720, MaxRules = 50;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
    };

    /// <exception cref="FormatException">All that is wrong with the policy.</exception>
    public static LifecycleRules Parse(string text)
    {
        LifecycleRules policy;
        try
        {
            policy = JsonSerializer.Deserialize<LifecycleRules>(text, Json) ?? throw new JsonException("it is null");
        }
        catch (JsonException e)
        {
            throw new FormatException(e.Message);
        }
        var rules = policy.Rules.OrderBy(rule => rule.RulePriority).ToList();
        var problems = rules.SelectMany(Problems).ToList();
        if (text.Length > MaxLength) problems.Add($"the policy may have at most {MaxLength} characters");
        if (rules.Count is 0 or > MaxRules) problems.Add($"there must be 1 to {MaxRules} rules");
        if (rules.DistinctBy(rule => rule.RulePriority).Count() < rules.Count) problems.Add("a rulePriority is given twice");
        if (rules.SkipLast(1).Any(rule => rule.Selection.TagStatus == "any"))
            problems.Add("only one rule may have tagStatus any, and it must have the highest rulePriority");
        if (rules.Where(rule => rule.Selection.TagStatus == "untagged").GroupBy(rule => rule.Selection.ByAge).Any(same => same.Count() > 1))
            problems.Add("only one rule may have tagStatus untagged with one countType");
        return problems.Count == 0 ? new(rules) : throw new FormatException(string.Join("; ", problems));
    }

    /// <summary>
    /// The images that the policy expires. As ECR: every rule looks at all images that its tags select, but an image belongs to the first
    /// rule that selects it, and an image inside an index stays as long as the index.
    /// </summary>
    public IReadOnlyList<Image> Expired(Repository repository, DateTimeOffset now)
    {
        var tags = repository.Tags.ToLookup(tag => tag.Value, tag => tag.Key);
        var held = repository.Images.Values.Where(i => Manifest.IsIndex(i.MediaType)).SelectMany(i => i.References).ToHashSet();
        var youngestFirst = repository.Images.Values.OrderByDescending(i => i.PushedAt).ThenBy(i => i.Digest, StringComparer.Ordinal)
            .Select(image => (Image: image, SelectedBy: Rules.Where(r => r.Selection.Selects(tags[image.Digest].ToList())).ToList()))
            .ToList();
        return
        [
            .. from rule in Rules
               let selected = youngestFirst.Where(each => each.SelectedBy.Contains(rule))
               from each in rule.Selection.ByAge
                   ? selected.Where(i => now - i.Image.PushedAt > TimeSpan.FromDays(rule.Selection.CountNumber))
                   : selected.Skip(rule.Selection.CountNumber)
               where each.SelectedBy[0] == rule && !held.Contains(each.Image.Digest)
               select each.Image,
        ];
    }

    private static IEnumerable<string> Problems(LifecycleRule rule)
    {
        var selection = rule.Selection;
        (bool Wrong, string Why)[] checks =
        [
            (rule.RulePriority < 1, "rulePriority must be a number from 1"),
            (rule.Action.Type != "expire", "the action must be expire; no other is modelled by the embedded AWS"),
            (selection.TagStatus is not ("tagged" or "untagged" or "any"), "tagStatus must be tagged, untagged or any"),
            (selection.TagStatus == "tagged" != selection.TagPrefixList is { Count: > 0 }, "tagPrefixList goes with tagStatus tagged"),
            (selection.CountType is not ("imageCountMoreThan" or "sinceImagePushed"),
                "countType must be imageCountMoreThan or sinceImagePushed"),
            (selection.CountUnit != (selection.ByAge ? "days" : null), "countUnit must be days, and goes with sinceImagePushed only"),
            (selection.CountNumber < 1, "countNumber must be a number from 1"),
        ];
        return checks.Where(check => check.Wrong).Select(check => $"rule {rule.RulePriority}: {check.Why}");
    }
}
