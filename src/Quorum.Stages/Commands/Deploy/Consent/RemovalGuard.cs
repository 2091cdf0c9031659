using Quorum.Clients.Aws;
using Quorum.Clients.Git;
using Quorum.Cluster.History;
using Quorum.Foundation;
using Quorum.Pipeline;

namespace Quorum.Commands.Deploy.Consent;

/// <summary>
/// Refuses removals from a checkout that may not know what was last deployed. What such a checkout does not declare may
/// be a colleague's newer work.
/// </summary>
/// <param name="confirm">The cluster's name, if the person means the removals.</param>
internal sealed class RemovalGuard(StageContext context, string? confirm)
{
    /// <summary>The name of the fact that says that a deployment goes back.</summary>
    public const string GoesBack = "goes back";

    private readonly Removals _removals = new(context);

    /// <summary>The command that the advice repeats.</summary>
    public Advice Command { get; init; } = Advice.Again;

    /// <summary>Nothing is going to be changed, so a pull request counts as the main branch.</summary>
    public bool IsPreview { get; init; }

    private string Root => context.Settings.Root;

    private MainBranch Main => MainBranch.Of(context.Settings);

    private bool IsMainsWorkflow => Main.IsCheckedOut || (IsPreview && Main.IsPreviewed);

    /// <summary>Checks the stack and <c>cluster/</c>. A silent cluster is checked after the roll.</summary>
    public async Task RequireAsync(CancellationToken cancellation)
    {
        var refusal = await RefusalAsync(cancellation);
        if (refusal is not null) throw refusal;
    }

    /// <returns>Null when the deployment may go ahead.</returns>
    public async Task<StageException?> RefusalAsync(CancellationToken cancellation)
    {
        var gap = await UnconfirmedGapAsync(cancellation);
        if (gap is null) return null;

        var definitions = await _removals.OfDefinitionsAsync(cluster: null, cancellation);
        List<string> lines = [.. await _removals.OfInfraAsync(cancellation), .. definitions ?? []];
        return lines.Count == 0 ? null : Refusal("Nothing was removed", gap, lines);
    }

    public async Task RequireForInfraAsync(CancellationToken cancellation)
    {
        var gap = await UnconfirmedGapAsync(cancellation);
        if (gap is null) return;

        var lines = await _removals.OfInfraAsync(cancellation);
        if (lines.Count > 0) throw Refusal("Nothing was removed", gap, lines);
    }

    /// <summary>The last check, right before <c>cluster/</c> is applied. Here, not knowing is not enough.</summary>
    public async Task RequireForDefinitionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var gap = await UnconfirmedGapAsync(cancellation);
        if (gap is null) return;

        var lines = await _removals.OfDefinitionsAsync(cluster, cancellation);
        if (lines is []) return;

        throw Refusal("cluster/ was not applied", gap, lines ?? ["perhaps remove definitions, which cannot be read"]);
    }

    /// <summary>Says that a deployment from this checkout undoes commits that the cluster has.</summary>
    /// <returns>Null when it does not. Otherwise words that follow <see cref="GoesBack"/>.</returns>
    public async Task<string?> WayBackAsync(CancellationToken cancellation)
    {
        var deployed = await ReadAsync(cancellation);
        var checkout = new Checkout(Root);
        var head = deployed is null ? null : checkout.Head();
        if (deployed is null || head is null) return null;

        var own = Checkout.Short(head);
        if (deployed.Commit.IsNewerThan(checkout)) return $"from {deployed.Commit} to the older commit {own}";

        var lacksIt = !IsMainsWorkflow && !checkout.IsShallow() && !checkout.Contains(deployed.Id);
        return lacksIt ? $"from {deployed.Commit} to {own}, which does not contain it" : null;
    }

    /// <summary>
    /// Notes this checkout's commit after the stack, unless the checkout is behind. Noting that one would switch the
    /// guard off for the rest of its deployment.
    /// </summary>
    public async Task NoteIfAheadAsync(CancellationToken cancellation)
    {
        if (await GapAsync(cancellation) is null) await NoteAsync(cancellation);
    }

    /// <summary>A folder without git leaves the last known commit as it is.</summary>
    public async Task NoteAsync(CancellationToken cancellation)
    {
        var before = await ReadAsync(cancellation);

        // A workflow puts folders of its own into the checkout.
        var commit = DeployedCommit.Of(Root, ignoresEdits: Main.IsCheckedOut, before);
        if (commit is null || commit == before) return;

        await context.Aws.Ssm.WriteAsync(context.Store.CommitName, $"{commit}", overwrite: true, cancellation);
    }

    private async Task<Gap?> UnconfirmedGapAsync(CancellationToken cancellation) =>
        confirm == context.Settings.ClusterName ? null : await GapAsync(cancellation);

    private async Task<Gap?> GapAsync(CancellationToken cancellation)
    {
        var deployed = await ReadAsync(cancellation);
        return deployed is null ? null : Gap.Between(deployed, Root, IsMainsWorkflow, Command);
    }

    private async Task<DeployedCommit?> ReadAsync(CancellationToken cancellation)
    {
        if (IsPreview && await context.IsLocalCloudDownAsync(cancellation)) return null;

        return await DeployedCommit.ReadAsync(context, cancellation);
    }

    private StageException Refusal(string what, Gap gap, List<string> lines)
    {
        var confirmed = Command.With("--confirm", context.Settings.ClusterName);
        var listed = string.Concat(lines.Select(line => $"\n  {line}"));
        Remedy others = $"if you mean it: {confirmed}\nto only start stopped slots: {Advice.StartSlots}";
        return new($"{what}, because {gap.Why}. From here, a deployment would:{listed}", gap.Cure.Then(others));
    }
}
