using Quorum.Clients.Aws;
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
    private readonly Removals _removals = new(context);

    /// <summary>The command that the advice repeats.</summary>
    public Advice Command { get; init; } = Advice.Again;

    /// <summary>Nothing is going to be changed, so a pull request counts as the main branch.</summary>
    public bool IsPreview { get; init; }

    private string Root => context.Settings.Root;

    private MainBranch Main => new(context.Settings.Infra.GitHubBranch, Root, Environment.GetEnvironmentVariable);

    /// <summary>Checks the stack and <c>cluster/</c>. A silent cluster is checked after the roll.</summary>
    public async Task RequireAsync(CancellationToken cancellation)
    {
        var refusal = await RefusalAsync(cancellation);
        if (refusal is not null) throw refusal;
    }

    /// <returns>Null when the deployment may go ahead.</returns>
    public async Task<StageException?> RefusalAsync(CancellationToken cancellation)
    {
        var why = await WhyAskAsync(cancellation);
        if (why is null) return null;

        var definitions = await _removals.OfDefinitionsAsync(cluster: null, cancellation);
        List<string> lines = [.. await _removals.OfInfraAsync(cancellation), .. definitions ?? []];
        return lines.Count == 0 ? null : Refusal("Nothing was removed", why, lines);
    }

    public async Task RequireForInfraAsync(CancellationToken cancellation)
    {
        var why = await WhyAskAsync(cancellation);
        if (why is null) return;

        var lines = await _removals.OfInfraAsync(cancellation);
        if (lines.Count > 0) throw Refusal("Nothing was removed", why, lines);
    }

    /// <summary>The last check, right before <c>cluster/</c> is applied. Here, not knowing is not enough.</summary>
    public async Task RequireForDefinitionsAsync(ProvisionedCluster cluster, CancellationToken cancellation)
    {
        var why = await WhyAskAsync(cancellation);
        if (why is null) return;

        var lines = await _removals.OfDefinitionsAsync(cluster, cancellation);
        if (lines is []) return;

        throw Refusal("cluster/ was not applied", why, lines ?? ["perhaps remove definitions, which cannot be read"]);
    }

    /// <summary>
    /// Notes this checkout's commit after the stack, unless the checkout is behind. Noting that one would switch the
    /// guard off for the rest of its deployment.
    /// </summary>
    public async Task NoteIfAheadAsync(CancellationToken cancellation)
    {
        if (await WhyBehindAsync(cancellation) is null) await NoteAsync(cancellation);
    }

    /// <summary>A folder without git leaves the last known commit as it is.</summary>
    public async Task NoteAsync(CancellationToken cancellation)
    {
        // A workflow puts folders of its own into the checkout.
        var commit = DeployedCommit.Of(Root, ignoresEdits: Main.IsCheckedOut);
        if (commit is null || commit == await ReadAsync(cancellation)) return;

        await context.Aws.Ssm.WriteAsync(context.Store.CommitName, $"{commit}", overwrite: true, cancellation);
    }

    private async Task<string?> WhyAskAsync(CancellationToken cancellation) =>
        confirm == context.Settings.ClusterName ? null : await WhyBehindAsync(cancellation);

    private async Task<string?> WhyBehindAsync(CancellationToken cancellation)
    {
        if (Main.IsCheckedOut || (IsPreview && Main.IsPreviewed)) return null;
        if (IsPreview && await context.IsLocalCloudDownAsync(cancellation)) return null;

        var deployed = await ReadAsync(cancellation);
        return deployed?.WhyUnknownIn(Root);
    }

    private async Task<DeployedCommit?> ReadAsync(CancellationToken cancellation)
    {
        var parameter = await context.Aws.Ssm.FindAsync(context.Store.CommitName, cancellation);
        return DeployedCommit.Parse(parameter?.Value);
    }

    private StageException Refusal(string what, string why, List<string> lines)
    {
        var confirmed = Command.With("--confirm", context.Settings.ClusterName);
        var listed = string.Concat(lines.Select(line => $"\n  {line}"));
        return new(
            $"{what}, because {why}. From here, a deployment would:{listed}",
            $"get the newer commits (git pull), then {Command}\n"
                + $"if you mean it, as after a rebase or a squash: {confirmed}\n"
                + $"to only start stopped slots: {Advice.StartSlots}");
    }
}
