using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// A parameter, such as VolumeSize, that each node group can override. If all groups override it, the parameter has no effect. It may then
/// be omitted, and Quorum reports a warning or an error if it is set.
/// </summary>
/// <param name="Name">A parameter, or a key of <see cref="InfraOptions"/>.</param>
/// <param name="OverrideKey">The node group key that overrides the default.</param>
internal sealed record GroupDefault(string Name, string OverrideKey, Func<NodeGroup, InfraConfig, bool> IsInheritedBy)
{
    private const string VolumeSize = nameof(NodeGroup.VolumeSize), InstanceType = nameof(NodeGroup.InstanceType);

    private static readonly GroupDefault[] All =
    [
        new("SlotsPerZone", nameof(NodeGroup.PerZone),
            (group, _) => group is { PerZone: null, Count: null, Name: not NodeGroup.Master }),
        new("SlotInstanceType", InstanceType, InheritsSlotInstanceType),
        new(VolumeSize, VolumeSize, (group, _) => group is { VolumeSize: null, Name: not NodeGroup.Master }),
        new("volumeIops", nameof(NodeGroup.VolumeIops), (group, _) => group.VolumeIops is null),
        new("volumeThroughput", nameof(NodeGroup.VolumeThroughput), (group, _) => group.VolumeThroughput is null),
        new("masterInstanceType", InstanceType, (group, _) => group is { InstanceType: null, Name: NodeGroup.Master }),
        new("masterVolumeSize", VolumeSize, (group, _) => group is { VolumeSize: null, Name: NodeGroup.Master }),
        new("dedicatedMasters", nameof(NodeGroup.Roles), (_, infra) => infra.NodeGroups.Length == 0),
    ];

    /// <summary>The values in the files of a new repository. Nobody chose them, so nobody expects an effect from them.</summary>
    private static readonly Dictionary<string, string[]> TemplateValues = new()
    {
        [ParameterFile.Common] = ["SlotsPerZone=2", "SlotInstanceType=m6i.large", "VolumeSize=100"],
        [ParameterFile.For("staging")] = ["SlotsPerZone=1"],
        [ParameterFile.For("prod")] = ["SlotsPerZone=2", "SlotInstanceType=m7g.xlarge", "VolumeSize=500"],
    };

    private bool IsInfraOption => char.IsLower(Name[0]);

    public static IEnumerable<GroupDefault> Unused(InfraConfig infra)
    {
        // There are no groups if the NodeGroups parameter cannot be parsed. Another check reports that error.
        var groups = infra.Groups;
        return groups.Count == 0 ? [] : All.Where(each => !groups.Any(group => each.IsInheritedBy(group, infra)));
    }

    /// <summary>
    /// Returns an error for each command-line parameter that has no effect. A warning is not enough, because a user who types a parameter
    /// expects it to change something.
    /// </summary>
    public static IEnumerable<InputProblem> Refusals(InfraConfig infra, BuildInput input) =>
        NoEffectProblems(infra, input).Where(IsRefused);

    /// <summary>
    /// Returns a warning for each cluster-wide default that no node group uses. For example, VolumeSize in a parameters file has no effect
    /// if every group sets its own size. This is not an error, because another cluster may share that file.
    /// </summary>
    public static IEnumerable<InputProblem> Warnings(InfraConfig infra, BuildInput input) =>
        from problem in NoEffectProblems(infra, input)
        where !IsRefused(problem)
        where !TemplateValues.GetValueOrDefault(problem.Place!.Name, []).Contains($"{problem.Parameter}={problem.Value}")
        let removalHint = RemovalHint(problem, input.Profile)
        select problem with { Right = $"{problem.Right}. To remove this warning, {removalHint}" };

    /// <summary>Returns the name of the setting that determines a node group's volume size.</summary>
    public static string VolumeSettingOf(InfraConfig infra, string group)
    {
        var hasOwnSize = infra.Groups.Any(each => each.Name == group && each.VolumeSize is not null);
        if (hasOwnSize) return $"NodeGroups.{group}.{VolumeSize}";

        return group == NodeGroup.Master ? $"masterVolumeSize in {InfraOptions.Parameter}" : VolumeSize;
    }

    /// <summary>Returns the name of the setting that determines a node group's instance type.</summary>
    public static string TypeSettingOf(InfraConfig infra, string group)
    {
        var hasOwnType = infra.Groups.Any(each => each.Name == group && each.InstanceType is not null);
        if (hasOwnType) return $"NodeGroups.{group}.{InstanceType}";

        return group == NodeGroup.Master ? $"masterInstanceType in {InfraOptions.Parameter}" : "SlotInstanceType";
    }

    // Dedicated masters use SlotInstanceType, unless masterInstanceType overrides it.
    private static bool InheritsSlotInstanceType(NodeGroup group, InfraConfig infra) =>
        group.InstanceType is null
        && (group.Name != NodeGroup.Master || infra.MasterInstanceType == infra.InstanceType);

    private static bool IsRefused(InputProblem problem) =>
        problem.Place == InputPlace.CommandLine && problem.Parameter != InfraOptions.Parameter;

    private static string RemovalHint(InputProblem problem, string profile)
    {
        var profilesFile = ParameterFile.For(profile);
        var isInherited = problem.Place is { IsFile: true } location && location.Name != profilesFile;
        return isInherited && problem.Parameter != InfraOptions.Parameter
            ? $"write \"{problem.Parameter}\": null in {profilesFile}"
            : "delete this value";
    }

    private static IEnumerable<InputProblem> NoEffectProblems(InfraConfig infra, BuildInput input) =>
        Unused(infra).SelectMany(unused => unused.ProblemsWhereSet(input, unused.NoEffectMessage(infra)).Take(1));

    private string NoEffectMessage(InfraConfig infra) => infra.NodeGroups.Length > 0
        ? $"has no effect, because no node group uses this default; change {OverrideKey} in NodeGroups instead"
        : "has no effect unless you set \"dedicatedMasters\": true in InfraOptions";

    /// <returns>A "has no effect" message for each place that sets this parameter: the command line first, then the environment, then the
    /// files.</returns>
    private IEnumerable<InputProblem> ProblemsWhereSet(BuildInput input, string expectation)
    {
        var parameter = IsInfraOption ? InfraOptions.Parameter : Name;
        return from given in input.Of(parameter)
               let value = IsInfraOption ? FindOptionPair(given.Text) : given.Text
               where value.Length > 0
               select OptionSyntax.AsWritten(new(parameter, value, expectation) { Place = given.Place });
    }

    private string FindOptionPair(string options)
    {
        var pairs = InfraOptions.Pairs(options);
        return Array.Find(pairs, pair => pair.StartsWith($"{Name}=", StringComparison.Ordinal)) ?? "";
    }
}
