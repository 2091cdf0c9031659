using Quorum.Base.Clients.Git;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Foundation;

namespace Quorum.Pipeline.Plan;

/// <summary>Warns of settings that are valid, but probably a mistake.</summary>
internal static class SettingsWarnings
{
    /// <summary>Warns about repository files that are valid but unused, and about safety overrides that are saved in a file.</summary>
    /// <exception cref="StageException">A file is damaged.</exception>
    public static IEnumerable<string> Of(QuorumSettings settings)
    {
        if (AmiLock.WhyUnused(settings) is { } amiLockWarning) yield return amiLockWarning;
        if (KnownVersionsFile.WhyUnused(settings.Root) is { } versionsFileWarning) yield return versionsFileWarning;
        foreach (var warning in OfProfile(settings)) yield return warning;
    }

    /// <summary>Warns of valid values that probably do not do what the team wants.</summary>
    public static IEnumerable<string> OfProfile(QuorumSettings settings) =>
        settings.Consent.StoredConsentWarnings.Concat(LocalProfileFileWarnings(settings))
            .Concat(PulumiVariables.Warnings(settings))
            .Concat(GitProblems(settings));

    /// <summary>
    /// Returns warnings about the slots that the checkout configures, but only if the run deploys. Other commands describe the deployed
    /// cluster, whose slots may differ.
    /// </summary>
    public static IEnumerable<string> OfSlots(QuorumSettings settings, IEnumerable<Command> commands) =>
        commands.Any(command => command.DeployTarget is not null) ? RoleWarnings.Of(settings.Infra.Slots) : [];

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
}
