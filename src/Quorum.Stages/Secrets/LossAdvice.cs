using Quorum.Cluster.Security;
using Quorum.Foundation;
using Quorum.Infra.Kibana;
using Quorum.Pipeline;
using Quorum.Running;

namespace Quorum.Secrets;

/// <summary>Says which command brings lost parameters back.</summary>
internal static class LossAdvice
{
    private const int Shown = 4;

    /// <summary>Refuses, for a command that would restart tasks and cannot bring their parameters back.</summary>
    /// <exception cref="StageException">A task could not start again.</exception>
    public static async Task RequireNoneAsync(StageContext context, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        Refuse(lost, name => !IsReplacedByARevision(lost.Names, name));
    }

    /// <summary>The same for a command that restarts slots, but not Kibana.</summary>
    /// <exception cref="StageException">A slot could not start again.</exception>
    public static async Task RequireNoneOfSlotsAsync(StageContext context, CancellationToken cancellation)
    {
        var lost = await LostParameters.FindAsync(context, cancellation);
        Refuse(lost, name => !IsOfKibana(lost.Names, name) && !IsReplacedByARevision(lost.Names, name));
    }

    /// <summary>The same for a command that keeps the slots' revisions, which need every secure setting that they name.</summary>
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
            ? "tasks that run go on, but one that ends may not start again"
            : "a login depends on it";
        return new("parameter-lost", what, why, RemedyFor(lost), "secrets") { IsLasting = true };
    }

    private static Remedy RemedyFor(LostParameters lost)
    {
        var keys = LostKey.Among(lost);
        if (keys.Count > 0) return LostKey.WaysOut(keys);

        var names = lost.Names;
        var rescue = lost.All.Where(name => RescueLogin.IsPassword(names, name)).ToList();
        var ofRevisions = lost.All.Where(name => IsReplacedByARevision(names, name)).ToList();
        if (lost.All.Except([.. rescue, .. ofRevisions]).Any()) return $"{Advice.ProvisionInfra} restores it";
        if (ofRevisions.Count > 0) return $"store it again, or let {Advice.Deploy} start tasks that do without it";

        return $"nodes learn another rescue login only in a rotation: {Advice.RotateSecrets}";
    }

    private static bool IsOfKibana(SecretNames names, string name) =>
        name.StartsWith($"{names.Path}/{KibanaComponent.Name}/", StringComparison.Ordinal);

    /// <summary>Kibana gets another token, and a team's own secure setting may be deleted on purpose.</summary>
    private static bool IsReplacedByARevision(SecretNames names, string name) =>
        IsOfKibana(names, name) ? name.Split('/') is [.., "tokens", _] : SecureSettings.IsOfTheTeam(names, name);
}
