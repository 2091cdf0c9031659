using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Pulumi.Automation.Events;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Engines;

/// <summary>Runs stack operations on AWS through Pulumi's Automation API.</summary>
/// <param name="canWrite">False for a read-only run, which must not change the Pulumi state or the repository's files.</param>
internal sealed class PulumiEngine(QuorumSettings settings, bool canWrite, IProgress<StageProgress> progress, IClock clock) : IStackEngine
{
    private const string NoColor = "never";

    private readonly PulumiSession _session = new(settings);
    private WorkspaceStack? _stack;
    private string[] _rootUrns = [];
    private Action? _restoreStackFile;

    private WorkspaceStack Stack => _stack ?? throw new InvalidOperationException("The stack is not open.");

    private string StackFile => Path.Combine(settings.Root, "infra", $"Pulumi.{settings.Profile}.yaml");

    public async Task<StackState> ReadAsync(CancellationToken cancellation)
    {
        await OpenAsync(create: false, cancellation);
        if (_stack is null) return StackState.Missing;

        var state = PulumiExport.Read(await _session.ExportAsync(_stack, cancellation));
        _rootUrns = [.. state.Graph.OfType(PulumiExport.RootType).Select(root => root.Urn)];
        return state;
    }

    public async Task ConfigureAsync(InfraConfig config, CancellationToken cancellation)
    {
        await OpenAsync(create: canWrite, cancellation);
        if (!canWrite) _restoreStackFile ??= BackUpStackFile();

        var originalContent = File.Exists(StackFile) ? TextFile.ReadAll(StackFile) : "";
        var values = PulumiSession.Configuration(config, originalContent.Contains(PulumiSession.IgnoreTags, StringComparison.Ordinal));
        await RunAsync("configure", _ => Stack.SetAllConfigAsync(values, cancellation));
    }

    public async Task<StackPlan> PreviewAsync(bool refresh, CancellationToken cancellation)
    {
        var events = new PulumiEvents();
        try
        {
            await Stack.PreviewAsync(new() { Color = NoColor, Refresh = refresh, OnEvent = events.Add }, cancellation);
        }
        catch (CommandException failed)
        {
            if (events.FailedOnlyOnProtection) return events.Plan;

            var failure = _session.Explain("preview", failed, events.Causes);
            failure.FailedUrns = events.FailedUrns;
            throw failure;
        }
        return events.Plan;
    }

    public Task ApplyAsync(bool refresh, CancellationToken cancellation) => UpdateAsync(
        "update",
        listener => Stack.UpAsync(new() { Color = NoColor, Refresh = refresh, Message = "ProvisionInfra", OnEvent = listener }),
        cancellation);

    public Task DestroyAsync(IReadOnlyList<string> keptUrns, CancellationToken cancellation) => UpdateAsync(
        "destroy",
        listener => Stack.DestroyAsync(new() { Color = NoColor, Exclude = [.. keptUrns], Message = "Destroy", OnEvent = listener }),
        cancellation);

    public Task RefreshAsync(IReadOnlyList<string>? urns, CancellationToken cancellation)
    {
        // With an empty target list, Pulumi would refresh everything. Add the stack's root resource so that the list is never empty.
        // Refreshing that resource reads nothing from AWS.
        List<string> targets = urns is null ? [] : [.. _rootUrns, .. urns];
        return UpdateAsync(
            "refresh", listener => Stack.RefreshAsync(new() { Color = NoColor, Target = targets, OnEvent = listener }), cancellation);
    }

    public Task UnprotectAsync(string urn, CancellationToken cancellation) =>
        RunAsync("unprotect a resource in", _ => Stack.State.UnprotectAsync(urn, cancellation));

    public async Task EditStateAsync(StackRepair repair, CancellationToken cancellation)
    {
        var repaired = PulumiExport.Repair(await _session.ExportAsync(Stack, cancellation), repair, clock.Now);
        await RunAsync("repair", _ => Stack.ImportStackAsync(StackDeployment.FromJsonString(repaired), CancellationToken.None));
    }

    public Task UnlockAsync() => RunAsync("unlock", _ => Stack.CancelAsync(CancellationToken.None));

    public void RequirePartialDestroySupport() =>
        PulumiCommandCheck.ThrowIfTooOld(Stack.Workspace.PulumiVersion, PulumiCommandCheck.OldestToExclude, "Destroy");

    public void Dispose()
    {
        _restoreStackFile?.Invoke();
        _stack?.Dispose();
    }

    private async Task OpenAsync(bool create, CancellationToken cancellation)
    {
        _stack ??= await _session.OpenAsync(create, cancellation);
        if (_stack is not null) PulumiCommandCheck.ThrowIfTooOld(_stack.Workspace.PulumiVersion);
    }

    /// <summary>
    /// Returns an action that reverts the stack's configuration file to its current content. Even a preview has to modify that file,
    /// because Pulumi reads its configuration from it.
    /// </summary>
    private Action BackUpStackFile()
    {
        var file = StackFile;
        if (!File.Exists(file)) return () => File.Delete(file);

        var originalContent = File.ReadAllBytes(file);
        return () => File.WriteAllBytes(file, originalContent);
    }

    private Task UpdateAsync(string verb, Func<Action<EngineEvent>, Task> update, CancellationToken cancellation) =>
        RunAsync(verb, events => new PulumiUpdates(Stack, progress, clock).RunAsync(update, events, cancellation));

    private async Task RunAsync(string verb, Func<PulumiEvents, Task> command)
    {
        var events = new PulumiEvents();
        try
        {
            await command(events);
        }
        catch (CommandException failed)
        {
            var failure = _session.Explain(verb, failed, events.Causes);
            failure.FailedUrns = events.FailedUrns;
            failure.FailedCreates = events.FailedCreates;
            failure.FailedDeletes = events.FailedDeletes;
            throw failure;
        }
    }
}
