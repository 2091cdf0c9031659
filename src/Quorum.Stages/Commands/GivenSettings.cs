using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Pipeline;

/// <summary>From what was given to the checked settings of a run.</summary>
public static class GivenSettings
{
    /// <exception cref="StageException">Values are wrong, each named with its place; or a file that they refer to is.</exception>
    public static QuorumSettings Read(BuildInput input)
    {
        try
        {
            var read = SettingsReader.Read(
                input.Root, input.Profile, Text, settings => [.. UnknownNames(settings), .. WithoutEffect(settings, input)]);
            return input.Items(BuildShape.Profile) is [_, _, ..] all ? read with { EarlierProfiles = [.. all.SkipLast(1)] } : read;
        }
        catch (InputException refusal)
        {
            throw input.Located(refusal);
        }

        // A single option on the command line must not drop all others of the profile.
        string? Text(string name) => name != InfraOptions.Parameter ? input.Text(name) : InfraOptions.Merge(
        [
            .. input.Of(name).Reverse().Select(value => value.Text),
            input.Text("Allow") is { Length: > 0 } names ? $"allow={names}" : null,
        ]);
    }

    /// <summary>The JSON schema of the build's parameters files.</summary>
    public static string Schema(BuildShape build) => ParameterSchema.Of(build, SkippableRules.Names);

    /// <summary>Files of the repository that are valid, but not used.</summary>
    /// <exception cref="StageException">One is damaged.</exception>
    public static IEnumerable<string> Warnings(QuorumSettings settings)
    {
        if (AmiLock.WhyUnused(settings) is { } pin) yield return pin;
        if (KnownVersionsFile.WhyUnused(settings.Root) is { } list) yield return list;
    }

    /// <summary>The reader's problems, and those of the values that it could read: people get them all at once.</summary>
    public static IReadOnlyList<InputProblem> AllProblems(BuildInput input)
    {
        try
        {
            Read(input);
            return input.Problems;
        }
        catch (StageException error)
        {
            // A value that is missing may be one that could not be read.
            var more = ((error as InputException)?.Problems ?? []).Where(problem => problem.Place is not null && problem.Value.Length > 0);
            return [.. input.Problems, .. more.Where(problem => input.Problems.All(told => told.Parameter != problem.Parameter))];
        }
    }

    /// <summary>The short form gives the defaults of the groups. Whoever types it expects a change, so one group must take it.</summary>
    private static IEnumerable<InputProblem> WithoutEffect(QuorumSettings settings, BuildInput input)
    {
        (string Parameter, string Key, Func<NodeGroup, bool> Takes)[] defaults =
        [
            ("SlotsPerZone", nameof(NodeGroup.PerZone), each => each is { PerZone: null, Count: null, Name: not NodeGroup.Master }),
            ("SlotInstanceType", nameof(NodeGroup.InstanceType), each => each.InstanceType is null),
            ("VolumeSize", nameof(NodeGroup.VolumeSize), each => each is { VolumeSize: null, Name: not NodeGroup.Master }),
        ];
        var groups = settings.Infra.Groups;
        return from each in defaults
               from given in input.Of(each.Parameter)
               where given.Place == InputPlace.CommandLine && groups.Count > 0 && !groups.Any(each.Takes)
               select new InputProblem(each.Parameter, given.Text, $"has no effect on any group; change {each.Key} in NodeGroups instead");
    }

    private static IEnumerable<InputProblem> UnknownNames(QuorumSettings settings)
    {
        var known = settings.KnownVersions.Names;
        var right = $"expected names of known problems: {string.Join(", ", known)}";
        return SkippableRules.Problems(settings)
            .Concat(settings.AllowVersions.Except(known).Select(name => new InputProblem("AllowVersions", name, right)));
    }
}
