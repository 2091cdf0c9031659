using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Features.Secrets;

/// <summary>Reports lost SSM parameters and recommends the command that restores them.</summary>
internal static class LostParameterAdvice
{
    private const int MaxShown = 4;

    /// <summary>
    /// Throws if an SSM parameter that an ECS task needs is missing. Used by commands that restart tasks but cannot restore parameters.
    /// </summary>
    /// <exception cref="StageException">A task could not start again.</exception>
    public static Task RequireNoneLostAsync(StageContext context, CancellationToken cancellation) =>
        RequireAsync(context, (names, name) => !IsUnneededAfterDeploy(names, name), cancellation);

    /// <summary>Throws if an SSM parameter that a slot needs is missing. Used by commands that restart slots but not Kibana.</summary>
    /// <exception cref="StageException">A slot could not start again.</exception>
    public static Task RequireSlotParametersAsync(StageContext context, CancellationToken cancellation) =>
        RequireAsync(context, (names, name) => !IsKibanaParameter(names, name) && !IsUnneededAfterDeploy(names, name), cancellation);

    /// <summary>
    /// Throws if the slots' current task definitions refer to a missing SSM parameter, including the team's secure settings. Used by
    /// commands that restart slots without registering a new task definition.
    /// </summary>
    /// <exception cref="StageException">A slot could not start again.</exception>
    public static Task RequireCurrentRevisionParametersAsync(StageContext context, CancellationToken cancellation) =>
        RequireAsync(context, (names, name) => !IsKibanaParameter(names, name), cancellation);

    private static async Task RequireAsync(StageContext context, Func<SecretNames, string, bool> isNeeded, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        var needed = lost.NeededByTasks.Where(name => isNeeded(lost.Names, name)).ToList();
        if (needed is []) return;

        var problem = ProblemOf(lost with { NeededByTasks = needed, NeededByLogins = [] });
        throw new StageException($"Nothing was changed, because {problem}.", problem.Remedy);
    }

    public static DiagnosedProblem ProblemOf(LostParameters lost)
    {
        var verb = lost.All.Count == 1 ? "is" : "are";
        var what = $"{Words.List(lost.All, MaxShown)} {verb} missing in SSM";
        var why = lost.NeededByTasks.Count > 0
            ? "running tasks continue, but a task that stops might not start again"
            : "Quorum or an application may be unable to log in to Elasticsearch";
        return new("parameter-lost", what, why, RemedyFor(lost), "secrets") { IsLasting = true };
    }

    private static Remedy RemedyFor(LostParameters lost)
    {
        var keys = LostKey.FindIn(lost);
        if (keys.Count > 0) return LostKey.NextSteps(keys, lost.Region);

        var names = lost.Names;
        var rescuePasswords = lost.All.Where(name => RescueLogin.IsPasswordParameter(names, name)).ToList();
        var fixedByDeploy = lost.All.Where(name => IsUnneededAfterDeploy(names, name)).ToList();
        if (lost.All.Except([.. rescuePasswords, .. fixedByDeploy]).Any()) return $"restore what is missing with {Advice.ProvisionInfra}";
        if (fixedByDeploy.Count > 0)
            return $"store the value in SSM again, or deploy to remove it from the task definitions: {Advice.Deploy}";
        return $"the lost password belongs to Quorum's emergency superuser; create a new one with {Advice.RotateSecrets}";
    }

    private static bool IsKibanaParameter(SecretNames names, string name) =>
        name.StartsWith($"{names.Path}/{KibanaComponent.Name}/", StringComparison.Ordinal);

    /// <summary>
    /// Returns true if the next deployment does not need the deleted SSM parameter. There are two cases: a deleted Kibana token is replaced
    /// with a new token, and a deleted user-defined secure setting is left out of the new task definition.
    /// </summary>
    private static bool IsUnneededAfterDeploy(SecretNames names, string name) =>
        IsKibanaParameter(names, name) ? name.Split('/') is [.., "tokens", _] : SecureSettings.IsOfTheTeam(names, name);
}
