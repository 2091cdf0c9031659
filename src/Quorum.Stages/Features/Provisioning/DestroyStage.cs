using System.Text.Json.Nodes;
using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Quorum.Aws;
using Quorum.Features.Provisioning;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Provisioning;

/// <summary>
/// Deletes the infrastructure except for what holds data. The caller shows <see cref="PlanAsync"/> and asks for
/// confirmation.
/// </summary>
public sealed class DestroyStage(IClock? clock = null, HttpMessageHandler? handler = null)
{
    public const string Name = "Destroy";

    public static async Task<DestroyPlan> PlanAsync(QuorumSettings settings, IReadOnlyCollection<string> named)
    {
        var config = AmiLock.Pinned(settings);

        // The applied graph is preferred, because the present settings may have fewer slots or smaller volumes.
        var applied = settings.Cloud == CloudKind.Local
            ? await AppliedGraph.ReadAsync(settings, CancellationToken.None)
            : null;
        var json = applied?.Json ?? await GraphExport.ExportAsync(config, settings.Profile);

        return DestroyPlan.Of(ResourceGraph.Parse(json), named);
    }

    /// <summary>
    /// Checks that Pulumi can carry the plan out, before the caller stops the cluster for it. Deletes nothing.
    /// </summary>
    /// <exception cref="StageException">The CLI is missing or too old, or the stack cannot be opened.</exception>
    public static async Task RequireAsync(QuorumSettings settings, DestroyPlan plan, CancellationToken cancellation)
    {
        if (settings.Cloud != CloudKind.Aws) return;
        using var stack = await new PulumiSession(settings).OpenAsync(create: false, cancellation);
        await PrepareAsync(stack, settings, plan, cancellation);
    }

    /// <param name="named">Logical names or URNs of volumes, the snapshot bucket or keys to delete as well.</param>
    public async Task<StageOutcome> RunAsync(
        QuorumSettings settings,
        IReadOnlyCollection<string> named,
        IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var plan = await PlanAsync(settings, named);
        if (settings.Cloud == CloudKind.Aws) await OnAwsAsync(settings, plan, progress, cancellation);
        else await LocallyAsync(settings, plan, cancellation);

        var kept = plan.KeptNames;
        return StageOutcome.Changed(
            Name,
            $"{plan.Deleted.Count} resources deleted, {kept.Count} kept",
            ("deleted", $"{plan.Deleted.Count}"),
            ("kept", Words.List(kept)));
    }

    private static async Task PrepareAsync(
        WorkspaceStack stack, QuorumSettings settings, DestroyPlan plan, CancellationToken cancellation)
    {
        if (plan.Kept.Count > 0)
            PulumiCommandCheck.ThrowIfTooOld(stack.Workspace.PulumiVersion, PulumiCommandCheck.OldestToExclude, Name);
        try
        {
            // A fresh clone has no configuration, and before 3.249 Pulumi destroys nothing without it.
            await stack.SetAllConfigAsync(PulumiSession.Configuration(AmiLock.Pinned(settings)), cancellation);
        }
        catch (CommandException failed)
        {
            throw new PulumiSession(settings).Explain("could not configure the stack", failed);
        }
    }

    private async Task LocallyAsync(QuorumSettings settings, DestroyPlan plan, CancellationToken cancellation)
    {
        var applied = await AppliedGraph.ReadAsync(settings, cancellation);
        if (applied is null) return;

        var graph = JsonNode.Parse(applied.Json)!;
        var resources = graph["resources"]!.AsArray();
        var deleted = resources.Where(resource => !plan.Kept.Contains(resource!["urn"]!.GetValue<string>())).ToArray();
        foreach (var resource in deleted) resources.Remove(resource);

        // Volumes may be deleted, because the plan keeps every volume that nobody named.
        graph["deletesVolumes"] = true;

        using var http = handler is null
            ? new LocalAccessKey(settings.LocalKeyFile).Client()
            : new HttpClient(handler, disposeHandler: false);
        await new LocalProvisioner(settings, http).ApplyAsync(graph.ToJsonString(), cancellation);
        KeptResources.Note(settings, plan);
        AppliedGraph.Forget(settings);
    }

    private async Task OnAwsAsync(
        QuorumSettings settings, DestroyPlan plan, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var session = new PulumiSession(settings);
        using var stack = await session.OpenAsync(create: false, cancellation);
        await PrepareAsync(stack, settings, plan, cancellation);

        var updates = new PulumiUpdates(stack, settings.Root, progress, clock ?? SystemClock.Instance);
        try
        {
            foreach (var urn in plan.Unprotected)
            {
                progress.Report(new(urn, "lifting the protection"));
                await updates.OrBreakOwnLockAsync(() => stack.State.UnprotectAsync(urn, cancellation));
            }

            await updates.RunAsync(
                events => stack.DestroyAsync(
                    new() { Color = "never", Exclude = [.. plan.Kept], Message = Name, OnEvent = events }),
                cancellation);
        }
        catch (CommandException failed)
        {
            throw session.Explain("could not destroy", failed);
        }
    }
}
