using System.Collections.Immutable;
using System.Text.Json;
using Pulumi.Automation.Events;

namespace Pulumi.Automation;

public sealed class ConfigValue(string value)
{
    public string Value { get; } = value;
}

public class UpdateOptions
{
    public string? Message { get; set; }

    public List<string> Target { get; set; } = [];

    public List<string> Exclude { get; set; } = [];

    public Action<EngineEvent>? OnEvent { get; set; }

    public string? Color { get; set; }
}

public sealed class PreviewOptions : UpdateOptions
{
    public bool? Refresh { get; set; }
}

public sealed class UpOptions : UpdateOptions
{
    public bool? Refresh { get; set; }
}

public sealed class DestroyOptions : UpdateOptions;

public sealed class UpdateResult;

public sealed record PreviewResult(IImmutableDictionary<OperationType, int> ChangeSummary);

public sealed record OutputValue(object Value);

public sealed record StackDeployment(JsonElement Json)
{
    public static StackDeployment FromJsonString(string jsonString) => new(JsonElement.Parse(jsonString));
}

public sealed class WorkspaceStack : IDisposable
{
    internal WorkspaceStack(string name, LocalWorkspace workspace) => (Name, Workspace) = (name, workspace);

    public string Name { get; }

    public LocalWorkspace Workspace { get; }

    public WorkspaceStack State => this;

    public Task SetAllConfigAsync(IDictionary<string, ConfigValue> configMap, CancellationToken cancellationToken)
    {
        var values = configMap.SelectMany(pair => new[] { "--plaintext", $"{pair.Key}={pair.Value.Value}" });
        return Workspace.Cli.RunAsync(["config", "set-all", "--stack", Name, .. values], cancellationToken);
    }

    public async Task<PreviewResult> PreviewAsync(PreviewOptions options, CancellationToken cancellationToken)
    {
        SummaryEvent? summary = null;
        await UpdateAsync(["preview"], options, engineEvent =>
        {
            summary = engineEvent.SummaryEvent ?? summary;
            options.OnEvent?.Invoke(engineEvent);
        }, cancellationToken);
        if (summary is null) throw new InvalidOperationException("No summary of changes.");
        return new(summary.ResourceChanges?.ToImmutableDictionary() ?? []);
    }

    public async Task<UpdateResult> UpAsync(UpOptions options, CancellationToken cancellationToken = default)
    {
        await UpdateAsync(["up", "--yes", "--skip-preview"], options, options.OnEvent, cancellationToken);
        await GetOutputsAsync(cancellationToken);
        return await ReadResultAsync(cancellationToken);
    }

    public async Task<UpdateResult> RefreshAsync(UpdateOptions options, CancellationToken cancellationToken = default)
    {
        await UpdateAsync(["refresh", "--yes", "--skip-preview"], options, options.OnEvent, cancellationToken);
        return await ReadResultAsync(cancellationToken);
    }

    public async Task<UpdateResult> DestroyAsync(DestroyOptions options, CancellationToken cancellationToken = default)
    {
        await UpdateAsync(["destroy", "--yes", "--skip-preview"], options, options.OnEvent, cancellationToken);
        return await ReadResultAsync(cancellationToken);
    }

    public async Task<ImmutableDictionary<string, OutputValue>> GetOutputsAsync(CancellationToken cancellationToken)
    {
        // The real package asks twice, to tell which outputs are secret.
        await RunAsync(["stack", "output", "--json"], cancellationToken);
        var outputs = await RunAsync(["stack", "output", "--json", "--show-secrets"], cancellationToken);
        return JsonSerializer.Deserialize<Dictionary<string, object>>(outputs)!
            .ToImmutableDictionary(output => output.Key, output => new OutputValue(output.Value));
    }

    public async Task<StackDeployment> ExportStackAsync(CancellationToken cancellationToken)
    {
        string[] args = ["stack", "export", "--stack", Name, "--show-secrets"];
        return new(JsonSerializer.Deserialize<JsonElement>(await Workspace.Cli.RunAsync(args, cancellationToken)));
    }

    public async Task ImportStackAsync(StackDeployment state, CancellationToken cancellationToken)
    {
        var file = Path.GetTempFileName();
        try
        {
            File.WriteAllText(file, $"{state.Json}");
            await RunAsync(["stack", "import", "--file", file], cancellationToken);
        }
        finally
        {
            File.Delete(file);
        }
    }

    public Task CancelAsync(CancellationToken cancellationToken) => RunAsync(["cancel", "--yes"], cancellationToken);

    public Task UnprotectAsync(string urn, CancellationToken cancellationToken) =>
        Workspace.Cli.RunAsync(["state", "unprotect", "--stack", Name, "--", urn], cancellationToken);

    public void Dispose() { }

    internal Task<string> RunAsync(string[] command, CancellationToken cancellation) =>
        Workspace.Cli.RunAsync([.. command, "--stack", Name], cancellation);

    private Task UpdateAsync(string[] command, UpdateOptions options, Action<EngineEvent>? onEvent, CancellationToken cancellation)
    {
        string[] args =
        [
            .. command,
            .. options is PreviewOptions { Refresh: true } or UpOptions { Refresh: true } ? ["--refresh"] : Array.Empty<string>(),
            .. options.Message is { } message ? ["--message", message] : Array.Empty<string>(),
            .. options.Exclude.SelectMany(urn => new[] { "--exclude", urn }),
            .. options.Target.SelectMany(urn => new[] { "--target", urn }),
            .. options.Color is { } color ? ["--color", color] : Array.Empty<string>(),
            "--exec-kind", "auto.local", "--stack", Name,
        ];
        return onEvent is null ? Workspace.Cli.RunAsync(args, cancellation) : Workspace.Cli.RunAsync(args, onEvent, cancellation);
    }

    /// <summary>Nobody reads what the real package makes of this answer, but the call can fail.</summary>
    private async Task<UpdateResult> ReadResultAsync(CancellationToken cancellation)
    {
        await RunAsync(["stack", "history", "--json", "--show-secrets", "--page-size", "1", "--page", "1"], cancellation);
        return new();
    }
}
