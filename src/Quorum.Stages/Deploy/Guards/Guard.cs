using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Deploy.Guards;

/// <summary>The points of a deployment at which guards are asked.</summary>
[Flags]
internal enum Before
{
    Build = 1,
    Push = 2,
    Provision = 4,
    Rolling = 8,

    /// <summary>Before the roll too, but after Quorum's own users have got the permissions that this release needs.</summary>
    FirstStop = 16,
}

/// <summary>One reason for which a deployment is refused. <see cref="AllGuards"/> lists them.</summary>
/// <param name="Ask">Reads the facts and judges them. It fails when a fact cannot be read.</param>
internal sealed record Guard(string Name, Before Stages, Func<GuardedRun, Task<Problem?>> Ask)
{
    /// <summary>The option with which a person overrides it. It is null when nobody can.</summary>
    public string? Consent { get; init; }

    /// <summary>Judges with the facts of an earlier plan. It is null when only the account has the facts.</summary>
    public Func<PlannedChange, Problem?>? Since { get; init; }

    /// <summary>A real run meets this check inside the stage's own work, so only a preview asks for it separately.</summary>
    public bool IsPartOfTheWork { get; init; }

    /// <summary>
    /// A preview may lack the permission to read its facts, or an earlier stage may still have to repair them. It then says
    /// "not checked". A real run is refused.
    /// </summary>
    public bool MayStayUnchecked { get; init; }

    /// <summary>A preview sees the account before ProvisionInfra has run, so what this guard refuses there may pass afterwards.</summary>
    public bool ProvisionMayRepair { get; init; }

    /// <param name="read">Returns null when the guard does not apply to this run.</param>
    /// <param name="judge">A pure function of the facts.</param>
    /// <param name="passed">Tells the run what was found, when that is no refusal.</param>
    public static Guard Of<TFacts>(
        string name, Before stages, Func<GuardedRun, Task<TFacts?>> read, Func<TFacts, Problem?> judge,
        Action<GuardedRun, TFacts>? passed = null) where TFacts : class => new(name, stages, async run =>
    {
        if (await read(run) is not { } facts) return null;

        var problem = judge(facts);
        if (problem is null or { IsWarning: true }) passed?.Invoke(run, facts);
        return problem;
    });

    /// <summary>Makes a guard of a check whose next read depends on its last judgement, such as Pulumi's preview.</summary>
    public static Guard Of(string name, Before stages, Func<GuardedRun, Task> require) => new(name, stages, async run =>
    {
        try
        {
            await require(run);
            return null;
        }
        catch (StageException refusal) when (refusal.InnerException is not (RefusedPortException or TransientPortException))
        {
            return Problem.Of(refusal);
        }
    });
}
