using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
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

    /// <summary>Warns about repository files that are valid but unused, and about safety overrides that are saved in a file.</summary>
    /// <exception cref="StageException">A file is damaged.</exception>
    public static IEnumerable<string> Warnings(QuorumSettings settings)
    {
        if (AmiLock.WhyUnused(settings) is { } amiLockWarning) yield return amiLockWarning;
        if (KnownVersionsFile.WhyUnused(settings.Root) is { } versionsFileWarning) yield return versionsFileWarning;
        foreach (var warning in ProfileProblems(settings)) yield return warning;
    }

    /// <summary>Warns of valid values that probably do not do what the team wants.</summary>
    internal static IEnumerable<string> ProfileProblems(QuorumSettings settings) =>
        settings.Consent.StoredConsentWarnings.Concat(LocalProfileFileWarnings(settings))
            .Concat(PulumiVariables.Warnings(settings))
            .Concat(GitProblems(settings));

    /// <summary>
    /// Returns warnings about the slots that the checkout configures, but only if the run deploys. Other commands describe the deployed
    /// cluster, whose slots may differ.
    /// </summary>
    internal static IEnumerable<string> SlotProblems(QuorumSettings settings, IEnumerable<Command> commands) =>
        commands.Any(command => command.DeployTarget is not null) ? RoleWarnings.Of(settings.Infra.Slots) : [];

    /// <summary>Returns the settings that have no effect because every node group overrides them.</summary>
    internal static IEnumerable<InputProblem> IneffectiveSettings(QuorumSettings settings, BuildInput input) =>
        GroupDefault.Warnings(settings.Infra, input);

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

    private static IEnumerable<string> GitProblems(QuorumSettings settings)
    {
        if (new Checkout(settings.Root).FindGitRefusal() is { } refusal)
            yield return $"{refusal.What}, so Quorum cannot compare it with the deployed commit; {refusal.Remedy}";
    }

    private static IEnumerable<string> LocalProfileFileWarnings(QuorumSettings settings)
    {
        var file = ParameterFile.NameOf(settings.Profile);
        if (file == ParameterFile.For(settings.Profile) || !File.Exists(Path.Combine(settings.Root, file))) yield break;

        yield return $"{file} is ignored unless you pass --profile {settings.Profile}. "
            + "A command without --profile changes the same local cluster, but without this file's values. "
            + $"Move the values to {ParameterFile.Common}, or give the file another profile name, such as parameters.dev.json";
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
