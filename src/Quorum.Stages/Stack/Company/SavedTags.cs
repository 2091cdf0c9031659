using Quorum.Clients.Aws;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Provisioning;
using Quorum.Stack.Engines;
using Quorum.Stack.Graph;

namespace Quorum.Stack.Company;

/// <summary>Finds external tags that look like Quorum's own, because an earlier release's refresh saved them in the state.</summary>
internal static class SavedTags
{
    private static readonly Version FirstToSaveNone = new(1, 4, 0);

    /// <summary>
    /// Returns the keys of undeclared tags that the plan would remove. A tag that is on every resource is excluded, because it is a team
    /// tag that was removed from the settings.
    /// </summary>
    public static List<string> OfOthers(ResourceGraph stack, StackPlan plan, InfraConfig config)
    {
        if (Version.TryParse(PulumiExport.Text(stack.Outputs, QuorumRelease.Output), out var last) && last >= FirstToSaveNone) return [];

        var undeclared = StackTags.KeysOf(stack.Resources).Except(TagRules.KeysOf(config));
        return [.. undeclared.Where(key => HoldersOf(key).All(urn => plan.RemovedTags.Contains((urn, key))) && !IsEverywhere(key))];

        bool IsEverywhere(string key) => !HoldersOf(TaggedInstances.ClusterTag).Except(HoldersOf(key)).Any();

        IEnumerable<string> HoldersOf(string key) =>
            stack.Resources.Where(resource => StackTags.KeysIn(resource.Inputs).Contains(key)).Select(resource => resource.Urn);
    }
}
