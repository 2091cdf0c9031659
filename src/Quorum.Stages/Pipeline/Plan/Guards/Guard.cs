using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Pipeline.Plan.Guards;

/// <summary>The points in a deployment at which safety checks (guards) run.</summary>
[Flags]
internal enum GuardPoint
{
    Build = 1,
    Push = 2,
    Provision = 4,
    Rolling = 8,

    /// <summary>
    /// The check runs just before the roll stops its first node. By then, Deploy has updated the Elasticsearch roles that Quorum itself
    /// uses, so the check can rely on their permissions.
    /// </summary>
    FirstStop = 16,

    /// <summary>The check runs after the image is built, before BuildImage lists what the deployment will change.</summary>
    Announcement = 32,

    /// <summary>The check runs as soon as a command has taken the cluster's lock, even if the command is not a deployment.</summary>
    AnyChange = 64,
}

/// <summary>A safety check that can refuse a deployment. <see cref="AllGuards"/> lists all guards.</summary>
/// <param name="Evaluate">Reads the required data and evaluates it. Throws if the data cannot be read.</param>
internal sealed record Guard(string Name, GuardPoint Stages, Func<GuardedRun, Task<Problem?>> Evaluate)
{
    /// <summary>
    /// The offline version of this safety check, for <c>Plan --since</c>. It compares the checkout with a saved plan instead of the live
    /// cluster. This property is null if the check cannot work without AWS.
    /// </summary>
    public Func<PlannedChange, Problem?>? CheckOffline { get; init; }

    /// <summary>
    /// If set, Deploy skips this guard, and the text names the code that refuses instead. That code needs something that exists only
    /// midway through a stage, such as the pushed image, so a plan or dry run can only predict its result.
    /// </summary>
    public string? OnlyPredicts { get; init; }

    /// <summary>
    /// True if a plan or dry run may report this check as "not checked" when the required data cannot be read, for example for lack of a
    /// permission. A real deployment is always refused if the data cannot be read.
    /// </summary>
    public bool MayStayUnchecked { get; init; }

    /// <summary>
    /// True if ProvisionInfra may fix the problem that this check finds. The check can then fail in a preview, which does not run
    /// ProvisionInfra, and still pass in the real deployment.
    /// </summary>
    public bool ProvisionMayRepair { get; init; }

    /// <param name="read">Returns null when the guard does not apply to this run.</param>
    /// <param name="check">A pure function that evaluates the data that was read.</param>
    /// <param name="onPassed">Adds the findings to the run's output if the guard does not refuse.</param>
    public static Guard Of<TFacts>(
        string name, GuardPoint stages, Func<GuardedRun, Task<TFacts?>> read, Func<TFacts, Problem?> check,
        Action<GuardedRun, TFacts>? onPassed = null) where TFacts : class => new(name, stages, async run =>
    {
        if (await read(run) is not { } facts) return null;

        var problem = check(facts);
        if (problem is null or { IsWarning: true }) onPassed?.Invoke(run, facts);
        return problem;
    });

    /// <summary>Makes a guard of a stage's own code, which throws when a deployment is unsafe.</summary>
    /// <remarks>Only a preview catches the refusal, because it must tell a refusal from a fact that it could not read.</remarks>
    public static Guard Of(string name, GuardPoint stages, Func<GuardedRun, Task> require) => new(name, stages, async run =>
    {
        try
        {
            await require(run);
            return null;
        }
        catch (StageException refusal) when (run.IsPreview && refusal.InnerException is not { IsPortFailure: true })
        {
            return Problem.Of(refusal);
        }
    });
}
