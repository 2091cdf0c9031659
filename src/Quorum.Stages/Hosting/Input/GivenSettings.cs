using Quorum.Base.Input.Settings;
using Quorum.Features.Verification;
using Quorum.Foundation;

namespace Quorum.Hosting.Input;

/// <summary>Converts a run's parameters into validated settings.</summary>
internal static class GivenSettings
{
    /// <exception cref="StageException">A value, or a file that it refers to, is invalid. The message states where each value was
    /// set.</exception>
    public static QuorumSettings Read(BuildInput input)
    {
        try
        {
            var isUnfinished = input.Targets is ["Bootstrap"] && !"local".Equals(input.Text("Cloud"), StringComparison.OrdinalIgnoreCase);
            var parsedSettings = SettingsReader.Read(
                input.Root,
                input.Profile,
                name => isUnfinished ? TextBeforeBootstrap(input, name) : TextOf(input, name),
                settings => [.. UnknownNames(settings), .. GroupDefault.Refusals(settings.Infra, input)],
                needsAccount: !isUnfinished);

            parsedSettings = parsedSettings with { Origin = new(input, Read) };
            var profiles = input.Items(BuildShape.Profile);
            return profiles.Count > 1 ? parsedSettings with { EarlierProfiles = [.. profiles.SkipLast(1)] } : parsedSettings;
        }
        catch (InputException refusal)
        {
            throw input.Located(refusal);
        }
    }

    /// <summary>Returns the JSON schema of the build's parameters files.</summary>
    public static string Schema(BuildShape build) => ParameterSchema.Of(build, SkippableRules.Names);

    /// <summary>Returns the parsing errors together with the validation errors, so that the user sees all problems at once.</summary>
    public static IReadOnlyList<InputProblem> AllProblems(BuildInput input)
    {
        try
        {
            Read(input);
            return input.Problems;
        }
        catch (StageException error)
        {
            var found = (error as InputException)?.Problems ?? [];

            // Do not report missing values, because they may be missing only as a result of a parsing error.
            var validationProblems = found
                .Where(problem => problem.Place is not null && problem.Value.Length > 0)
                .Where(problem => input.Problems.All(reported => reported.Parameter != problem.Parameter));
            return [.. input.Problems, .. validationProblems];
        }
    }

    /// <summary>Accepts the empty values that Bootstrap fills in, and ignores the account of the embedded AWS if it is inherited.</summary>
    private static string? TextBeforeBootstrap(BuildInput input, string name) => (name, TextOf(input, name)) switch
    {
        ("DeployAccount", SettingsValidator.LocalAccount) when input.Of(name).First().Place.Name == ParameterFile.Common => "",
        ("RepositoryName", null or "") => $"{input.Text("ClusterName")}/elasticsearch",
        (InfraOptions.Parameter, var text) => string.Join(';', InfraOptions.Pairs(text).Where(pair => pair.Split('=') is not [_, ""])),
        var (_, text) => text,
    };

    private static string? TextOf(BuildInput input, string name)
    {
        if (name != InfraOptions.Parameter) return input.Text(name);

        // This parameter holds several key=value options. Merge them from all sources, so that setting one option on the command line keeps
        // the other options from the profile.
        var valuesByPrecedence = input.Of(name).Reverse().Select(value => value.Text);
        var allowed = input.Text("Allow");
        var allowPair = string.IsNullOrEmpty(allowed) ? null : $"allow={allowed}";
        return InfraOptions.Merge([.. valuesByPrecedence, allowPair]);
    }

    private static IEnumerable<InputProblem> UnknownNames(QuorumSettings settings)
    {
        var known = settings.KnownVersions.Names;
        var expectation = $"expected names of known problems: {Words.List(known)}";
        var unknown = settings.AllowVersions.Except(known)
            .Select(name => new InputProblem("AllowVersions", name, expectation));
        var sourceProfile = settings.ClusterFilesOf;
        if (!string.IsNullOrEmpty(sourceProfile) && !File.Exists(Path.Combine(settings.Root, ParameterFile.For(sourceProfile))))
            unknown = unknown.Append(new(nameof(settings.ClusterFilesOf), sourceProfile, "expected a profile that has a file in .nuke"));

        return SkippableRules.Problems(settings).Concat(unknown);
    }
}
