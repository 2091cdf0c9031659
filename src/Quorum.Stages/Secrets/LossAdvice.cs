using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Secrets;

/// <summary>Reports lost SSM parameters and recommends the command that restores them.</summary>
internal static class LossAdvice
{
    private const int Shown = 4;

    /// <summary>Throws if a task's parameter is lost. Used by commands that restart tasks but cannot restore parameters.</summary>
    /// <exception cref="StageException">A task could not start again.</exception>
    public static async Task RequireNoneAsync(StageContext context, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        Refuse(lost, name => !IsReplacedByARevision(lost.Names, name));
    }

    /// <summary>Throws if a slot's parameter is lost. Used by commands that restart slots but not Kibana.</summary>
    /// <exception cref="StageException">A slot could not start again.</exception>
    public static async Task RequireNoneOfSlotsAsync(StageContext context, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        Refuse(lost, name => !IsOfKibana(lost.Names, name) && !IsReplacedByARevision(lost.Names, name));
    }

    /// <summary>
    /// Throws if any parameter of the slots' current revisions is lost, including the team's secure settings. Used by commands that restart
    /// slots without a new revision.
    /// </summary>
    /// <exception cref="StageException">A slot could not start again.</exception>
    public static async Task RequireNoneOfPresentRevisionsAsync(StageContext context, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        Refuse(lost, name => !IsOfKibana(lost.Names, name));
    }

    private static void Refuse(LostParameters lost, Func<string, bool> isNeeded)
    {
        var needed = lost.OfTasks.Where(isNeeded).ToList();
        if (needed is []) return;

        var problem = ProblemOf(lost with { OfTasks = needed, OfLogins = [] });
        throw new StageException($"Nothing was changed, because {problem}.", problem.Remedy);
    }

    public static DiagnosedProblem ProblemOf(LostParameters lost)
    {
        var verb = lost.All.Count == 1 ? "is" : "are";
        var what = $"{Words.List(lost.All, Shown)} {verb} missing in SSM";
        var why = lost.OfTasks.Count > 0
            ? "running tasks continue, but a task that stops might not start again"
            : "a login needs the missing value";
        return new("parameter-lost", what, why, RemedyFor(lost), "secrets") { IsLasting = true };
    }

    private static Remedy RemedyFor(LostParameters lost)
    {
        var keys = LostKey.Among(lost);
        if (keys.Count > 0) return LostKey.NextSteps(keys, lost.Region);

        var names = lost.Names;
        var rescue = lost.All.Where(name => RescueLogin.IsPassword(names, name)).ToList();
        var ofRevisions = lost.All.Where(name => IsReplacedByARevision(names, name)).ToList();
        if (lost.All.Except([.. rescue, .. ofRevisions]).Any()) return $"restore what is missing with {Advice.ProvisionInfra}";
        if (ofRevisions.Count > 0) return $"store the value again, or start tasks that do not need it with {Advice.Deploy}";
        return $"rotate the secrets to give the nodes a new rescue login: {Advice.RotateSecrets}";
    }

    private static bool IsOfKibana(SecretNames names, string name) =>
        name.StartsWith($"{names.Path}/{KibanaComponent.Name}/", StringComparison.Ordinal);

    /// <summary>
    /// Returns true if a new revision does not need the lost parameter. Kibana gets a new token, and the team may have deleted its own
    /// secure setting on purpose.
    /// </summary>
    private static bool IsReplacedByARevision(SecretNames names, string name) =>
        IsOfKibana(names, name) ? name.Split('/') is [.., "tokens", _] : SecureSettings.IsOfTheTeam(names, name);
}
