using System.Collections.Concurrent;
using System.Text.Json;
using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Pulumi.Automation.Events;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Provisioning.Pinning;
using Quorum.Settings;

namespace Quorum.Features.Provisioning;

/// <summary>Preview, guard, update, outputs: makes the account match <c>infra/</c>, or touches nothing.</summary>
internal sealed class PulumiProvisioner(QuorumSettings settings, IClock clock, PlanCheck? check = null, EcsClusterReader? ecs = null)
{
    private readonly PulumiSession session = new(settings, ecs);

    public async Task<ProvisionResult> RunAsync(StackKeeping? keep, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        using var stack = await session.OpenAsync(create: true, cancellation);
        if (keep is null) return await UpdateAsync(stack, null, progress, cancellation);
        var before = await ExplainedOutputsAsync(stack, cancellation);
        var kept = await keep(Provisioned(before), cancellation);
        kept = kept with { Provision = settings.Provision with { Allow = kept.Provision.Allow } };
        return await new PulumiProvisioner(kept, clock, check).UpdateAsync(stack, before, progress, cancellation);
    }

    /// <param name="known">The outputs, if they were read already: each reading starts the CLI twice.</param>
    private async Task<ProvisionResult> UpdateAsync(
        WorkspaceStack stack, JsonElement? known, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var config = AmiLock.Pinned(settings);
        var updates = new PulumiUpdates(stack, settings.Root, progress, clock);
        var steps = new ConcurrentQueue<PlannedStep>();
        try
        {
            await stack.SetAllConfigAsync(PulumiSession.Configuration(config), cancellation);
            if (settings.Provision.Refresh)
            {
                progress.Report(new(settings.Profile, "reading the account's state"));
                await updates.RunAsync(events => stack.RefreshAsync(new() { Color = "never", OnEvent = events }), cancellation);
            }

            if (settings.Provision.Allow.Count > 0)
                await updates.OrBreakOwnLockAsync(() => UnprotectNamedAsync(stack, config, steps, cancellation));
            progress.Report(new(settings.Profile, "planning"));
            PreviewResult preview = null!;
            await updates.OrBreakOwnLockAsync(async () => preview = await PlanAsync(stack, steps, cancellation));
            var changes = preview.ChangeSummary.Where(pair => pair.Key is not (OperationType.Same or OperationType.Read))
                .OrderBy(pair => pair.Key)
                .ToArray();
            // An empty plan needs its update too: a preview counts no change of outputs or of protection, and only an update saves them.
            var before = changes.Length == 0 ? known ?? await OutputsAsync(stack, cancellation) : default;
            progress.Report(new(settings.Profile, changes.Length == 0 ? "saving the outputs" : "updating", Detail: Describe(changes)));
            await updates.RunAsync(
                events => stack.UpAsync(new() { Color = "never", Message = ProvisionStage.Name, OnEvent = events }), cancellation);

            var after = await OutputsAsync(stack, cancellation);
            var changed = changes.Length > 0 ? Describe(changes) : JsonElement.DeepEquals(before, after) ? null : "outputs updated";
            var outputs = OutputsReader.Read(after);
            var facts = new[]
            {
                ("slots", $"{outputs.Slots.Count}"),
                ("unchanged", $"{preview.ChangeSummary.GetValueOrDefault(OperationType.Same)}"),
            }
                .Concat(changes.Select(pair => ($"{pair.Key}".ToLowerInvariant(), $"{pair.Value}")))
                .ToArray();
            return new(
                changed is null
                    ? StageOutcome.Unchanged(ProvisionStage.Name, $"stack {settings.Profile}: nothing to change", facts)
                    : StageOutcome.Changed(ProvisionStage.Name, $"stack {settings.Profile}: {changed}", facts),
                outputs,
                Changes(steps));
        }
        catch (CommandException failed)
        {
            throw session.Explain("could not update the stack", failed);
        }
    }

    /// <summary>
    /// The engine's preview, checked by the same guard. Changes nothing in the account, the state backend or the checkout.
    /// </summary>
    public async Task<IReadOnlyList<InfraChange>> PreviewAsync(
        InfraConfig config, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // The engine previews with the configuration in the stack's file.
        var file = Path.Combine(settings.Root, "infra", $"Pulumi.{settings.Profile}.yaml");
        var before = File.Exists(file) ? await File.ReadAllBytesAsync(file, cancellation) : null;
        try
        {
            using var stack = await OpenOrNullAsync(cancellation);
            if (stack is null)
            {
                progress.Report(new(settings.Profile, "there is no stack yet"));
                var graph = ResourceGraph.Parse(await GraphExport.ExportAsync(config, settings.Profile));
                return [.. graph.Resources.Select(resource => new InfraChange("create", resource.Type, resource.Name))];
            }

            var steps = new ConcurrentQueue<PlannedStep>();
            await stack.SetAllConfigAsync(PulumiSession.Configuration(config), cancellation);
            progress.Report(new(settings.Profile, "planning"));
            await PlanAsync(stack, steps, cancellation);
            return Changes(steps);
        }
        catch (CommandException failed)
        {
            throw session.Explain("could not preview the stack", failed);
        }
        finally
        {
            // A preview leaves no trace.
            if (before is null) File.Delete(file);
            else await File.WriteAllBytesAsync(file, before, CancellationToken.None);
        }
    }

    // The engine cannot preview a missing stack, and creating one would be a change.
    private async Task<WorkspaceStack?> OpenOrNullAsync(CancellationToken cancellation)
    {
        try
        {
            return await session.OpenAsync(create: false, cancellation);
        }
        catch (StageException missing) when (missing.InnerException is StackNotFoundException)
        {
            return null;
        }
    }

    private static IReadOnlyList<InfraChange> Changes(IEnumerable<PlannedStep> steps) =>
        [
            .. steps.Where(step => step.Operation is not (OperationType.Same or OperationType.Read))
                .Select(step => new InfraChange($"{step.Operation}".ToLowerInvariant(), step.Type, step.Name)),
        ];

    public async Task<InfraOutputs> ReadOutputsAsync(CancellationToken cancellation)
    {
        using var stack = await session.OpenAsync(create: false, cancellation);
        var outputs = await ExplainedOutputsAsync(stack, cancellation);
        if (!outputs.EnumerateObject().Any()) throw KeptResources.NoClusterInStack(settings);

        return OutputsReader.Read(outputs);
    }

    /// <returns>Null when there is no stack, or no update of it has finished.</returns>
    public async Task<InfraOutputs?> FindOutputsAsync(CancellationToken cancellation)
    {
        using var stack = await OpenOrNullAsync(cancellation);
        return stack is null ? null : Provisioned(await ExplainedOutputsAsync(stack, cancellation));
    }

    private static InfraOutputs? Provisioned(JsonElement outputs) =>
        outputs.TryGetProperty("slots", out _) ? OutputsReader.Read(outputs) : null;

    private async Task<JsonElement> ExplainedOutputsAsync(WorkspaceStack stack, CancellationToken cancellation)
    {
        try
        {
            return await OutputsAsync(stack, cancellation);
        }
        catch (CommandException failed)
        {
            throw session.Explain("could not read the outputs of", failed);
        }
    }

    private async Task<PreviewResult> PlanAsync(WorkspaceStack stack, ConcurrentQueue<PlannedStep> steps, CancellationToken cancellation)
    {
        steps.Clear();
        try
        {
            return await stack.PreviewAsync(new() { Color = "never", OnEvent = engineEvent => Collect(engineEvent, steps) }, cancellation);
        }
        finally
        {
            // Also when the engine has refused the plan: the guard says what would be lost, and how to mean it.
            await GuardAsync(steps, cancellation);
        }
    }

    /// <summary>
    /// The engine refuses to delete what is protected, also when a person named it. The plan has the URNs of what is no longer in the
    /// program, the program those of what is to be replaced.
    /// </summary>
    private async Task UnprotectNamedAsync(
        WorkspaceStack stack, InfraConfig config, ConcurrentQueue<PlannedStep> steps, CancellationToken cancellation)
    {
        await OrNothingAsync(() => PlanAsync(stack, steps, cancellation));
        var graph = ResourceGraph.Parse(await GraphExport.ExportAsync(config, settings.Profile));
        var resources = steps.Concat(graph.Resources.Select(each => new PlannedStep(each.Urn, each.Type, OperationType.Same)));
        foreach (var urn in DriftGuard.Named(resources, settings.Provision.Allow).ToList())
            await OrNothingAsync(() => stack.State.UnprotectAsync(urn, cancellation));

        // What the engine refuses here, the plan that counts says again.
        static async Task OrNothingAsync(Func<Task> command)
        {
            try
            {
                await command();
            }
            catch (CommandException refused) when (refused is not ConcurrentUpdateException)
            {
            }
        }
    }

    private async Task GuardAsync(IReadOnlyCollection<PlannedStep> steps, CancellationToken cancellation)
    {
        if (check is not null) await check(steps, cancellation);
        DriftGuard.Require(steps, settings.Provision.Allow);
        if (settings.Provision.AsDeployRole) DriftGuard.RequireNothingByHand(steps, settings.Profile);
    }

    private static void Collect(EngineEvent engineEvent, ConcurrentQueue<PlannedStep> steps)
    {
        if (engineEvent.ResourcePreEvent?.Metadata is { } step) steps.Enqueue(new(step.Urn, step.Type, step.Op));
    }

    private static string Describe(IEnumerable<KeyValuePair<OperationType, int>> changes) =>
        string.Join(", ", changes.Select(pair => $"{pair.Value} to {$"{pair.Key}".ToLowerInvariant()}"));

    private static async Task<JsonElement> OutputsAsync(WorkspaceStack stack, CancellationToken cancellation)
    {
        var outputs = await stack.GetOutputsAsync(cancellation);
        return JsonSerializer.SerializeToElement(outputs.ToDictionary(pair => pair.Key, pair => pair.Value.Value));
    }
}
