using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Company;

/// <summary>
/// Finds tags that were added outside Quorum, but that an earlier release saved in the Pulumi state as if Quorum had set them.
/// </summary>
internal static class SavedTags
{
    private static readonly Version FirstReleaseWithoutSavedTags = new(1, 4, 0);

    /// <summary>
    /// Returns the keys of the tags that the plan would remove, but that somebody else appears to have added. Quorum puts the team's tags
    /// on every resource, so a tag counts as somebody else's if only some resources have it.
    /// </summary>
    public static List<string> ForeignKeys(ResourceGraph stack, StackPlan plan, InfraConfig config)
    {
        if (Version.TryParse(JsonPaths.Text(stack.Outputs, QuorumRelease.OutputName), out var last)
            && last >= FirstReleaseWithoutSavedTags)
            return [];

        var undeclared = StackTags.KeysOf(stack.Resources).Except(TagRules.KeysOf(config));
        return [.. undeclared.Where(key => UrnsWithTag(key).All(urn => plan.RemovedTags.Contains((urn, key))) && !IsOnAllResources(key))];

        bool IsOnAllResources(string key) => !UrnsWithTag(TaggedInstances.ClusterTag).Except(UrnsWithTag(key)).Any();

        IEnumerable<string> UrnsWithTag(string key) =>
            stack.Resources.Where(resource => StackTags.KeysIn(resource.Inputs).Contains(key)).Select(resource => resource.Urn);
    }
}
