using Quorum.Aws;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Provisioning;

/// <param name="Changes">What was created, changed or removed, for the reports.</param>
public sealed record ProvisionResult(StageOutcome Outcome, InfraOutputs Outputs, IReadOnlyList<InfraChange> Changes);

/// <summary>Gives the settings to apply, once it is known what the stack has.</summary>
/// <param name="present">Null when nothing is provisioned.</param>
public delegate Task<QuorumSettings> StackKeeping(InfraOutputs? present, CancellationToken cancellation);

/// <summary>Makes the infrastructure match <c>infra/</c>: through Pulumi on AWS, through the exported graph on the embedded AWS.</summary>
public sealed class ProvisionStage(
    IClock? clock = null, HttpMessageHandler? handler = null, PlanCheck? check = null, StackKeeping? keep = null)
{
    public const string Name = "ProvisionInfra";

    // Starting the tasks of a large cluster on the embedded AWS takes longer than the default of 100 s allows.
    private static readonly TimeSpan ApplyLimit = TimeSpan.FromMinutes(5);

    /// <summary>Tells whether a cluster exists that its stack does not have.</summary>
    internal EcsClusterReader? Ecs { get; init; }

    /// <exception cref="StageException">A guard stopped the plan, or provisioning failed.</exception>
    public async Task<ProvisionResult> RunAsync(QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (settings.Cloud == CloudKind.Aws)
            return await OnAws(settings).RunAsync(keep, progress, cancellation);
        if (keep is not null) settings = await keep(await FindOutputsAsync(settings, cancellation), cancellation);
        var config = AmiLock.Pinned(settings);
        using var http = Client(settings);
        return await new LocalProvisioner(settings, http, settings.Provision.Allow, check).RunAsync(config, progress, cancellation);
    }

    /// <summary>
    /// Reads only: what <see cref="RunAsync"/> would change. On an account from the engine's preview, on the embedded AWS by comparing
    /// graphs.
    /// </summary>
    /// <exception cref="StageException">A guard would stop the plan.</exception>
    public async Task<IReadOnlyList<InfraChange>> PreviewAsync(
        QuorumSettings settings, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        if (keep is not null) settings = await keep(await FindOutputsAsync(settings, cancellation), cancellation);
        var config = AmiLock.Pinned(settings);
        return settings.Cloud == CloudKind.Aws
            ? await OnAws(settings).PreviewAsync(config, progress, cancellation)
            : await LocalProvisioner.PreviewAsync(settings, config, check, cancellation);
    }

    /// <summary>Reads the outputs of the existing infrastructure without changing anything, for a later stage that runs alone.</summary>
    /// <exception cref="StageException">Nothing is provisioned yet.</exception>
    public async Task<InfraOutputs> ReadOutputsAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        if (settings.Cloud == CloudKind.Aws)
            return await OnAws(settings).ReadOutputsAsync(cancellation);
        if (await AppliedGraph.ReadAsync(settings, cancellation) is not { } applied)
            throw KeptResources.NoLocalCluster(settings);
        using var http = Client(settings);
        var report = await new LocalProvisioner(settings, http).LookAsync(cancellation);
        var outputs = OutputsReader.Read(applied.Graph.Outputs, report.Addresses, report.Balancer);
        return
            outputs.Slots.Where(slot => !report.Addresses.ContainsKey(slot.Name)).Select(slot => slot.Name).ToList() is { Count: > 0 } gone
            ? throw new StageException($"The embedded AWS has no instance of {string.Join(", ", gone)}.", Advice.ProvisionInfra)
            : outputs;
    }

    /// <summary>What was last applied, without the slots' addresses. The embedded AWS need not run.</summary>
    /// <returns>Null when nothing is provisioned.</returns>
    public async Task<InfraOutputs?> FindOutputsAsync(QuorumSettings settings, CancellationToken cancellation)
    {
        if (settings.Cloud == CloudKind.Aws)
            return await OnAws(settings).FindOutputsAsync(cancellation);
        var applied = await AppliedGraph.ReadAsync(settings, cancellation);
        return applied is null ? null : OutputsReader.Read(applied.Graph.Outputs);
    }

    private PulumiProvisioner OnAws(QuorumSettings settings) => new(settings, clock ?? SystemClock.Instance, check, Ecs);

    private HttpClient Client(QuorumSettings settings)
    {
        var http = handler is null ? new LocalAccessKey(settings.LocalKeyFile).Client() : new HttpClient(handler, disposeHandler: false);
        http.Timeout = ApplyLimit;
        return http;
    }
}
