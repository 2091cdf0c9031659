using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Deploy.Guards;

/// <summary>The points in a deployment at which guards run.</summary>
[Flags]
internal enum Before
{
    Build = 1,
    Push = 2,
    Provision = 4,
    Rolling = 8,

    /// <summary>
    /// Just before the first node stops, after Quorum's own users have been granted the permissions that this release needs.
    /// </summary>
    FirstStop = 16,
}

/// <summary>A safety check that can refuse a deployment. <see cref="AllGuards"/> lists all guards.</summary>
/// <param name="Evaluate">Reads the required data and evaluates it. Throws if the data cannot be read.</param>
internal sealed record Guard(string Name, Before Stages, Func<GuardedRun, Task<Problem?>> Evaluate)
{
    /// <summary>The command-line option that overrides this guard, or null if the guard cannot be overridden.</summary>
    public string? Consent { get; init; }

    /// <summary>Evaluates the guard using an earlier plan. Null if the guard needs data from the AWS account.</summary>
    public Func<PlannedChange, Problem?>? Since { get; init; }

    /// <summary>
    /// Whether the stage performs this check itself during a real run. If so, the guard runs separately only in a preview.
    /// </summary>
    public bool IsPartOfTheWork { get; init; }

    /// <summary>
    /// Whether a preview reports "not checked" if it cannot read this guard's data, for example because it lacks a permission or an earlier
    /// stage must first repair something. A real run is refused in that case.
    /// </summary>
    public bool MayStayUnchecked { get; init; }

    /// <summary>Whether ProvisionInfra may fix what this guard refuses. A preview sees the account before ProvisionInfra has run.</summary>
    public bool ProvisionMayRepair { get; init; }

    /// <param name="read">Returns null when the guard does not apply to this run.</param>
    /// <param name="judge">A pure function that evaluates the data that was read.</param>
    /// <param name="passed">Adds the findings to the run's output if the guard does not refuse.</param>
    public static Guard Of<TFacts>(
        string name, Before stages, Func<GuardedRun, Task<TFacts?>> read, Func<TFacts, Problem?> judge,
        Action<GuardedRun, TFacts>? passed = null) where TFacts : class => new(name, stages, async run =>
    {
        if (await read(run) is not { } facts) return null;

        var problem = judge(facts);
        if (problem is null or { IsWarning: true }) passed?.Invoke(run, facts);
        return problem;
    });

    /// <summary>Creates a guard from a check that cannot be split into reading and evaluating, such as Pulumi's preview.</summary>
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
