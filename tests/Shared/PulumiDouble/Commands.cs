using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Aws;
using Quorum.Infra;
using Quorum.Provisioning;

namespace Quorum.PulumiDouble;

internal sealed class CliException(string message) : Exception(message);

/// <summary>
/// The Pulumi CLI as the pipeline uses it, for an embedded AWS: the program of <c>infra/</c> in the current folder, its state in a bucket.
/// What the real one would be refused, this one is: each access to the state and its key is asked for with the caller's own keys.
/// </summary>
internal sealed class Commands(string buckets, LocalAccessKey administrator, string[] args)
{
    private static readonly Version CliVersion = new(Environment.GetEnvironmentVariable("PULUMI_DOUBLE_VERSION") ?? "3.200.0");

    private readonly StateBucket state = new(buckets, Environment.GetEnvironmentVariable("PULUMI_BACKEND_URL"));
    private readonly StackFile file = new(
        $"Pulumi.{Option(args, "--stack") ?? (args is ["stack", "init", var name, ..] ? name : "")}.yaml");

    private string Stack => Option(args, "--stack") ?? args[2];

    public Task RunAsync() => args switch
    {
        ["version", ..] => SayAsync($"v{CliVersion}"),
        ["login", ..] => state.OpenAsync(),
        ["stack", "select", ..] => state.ReadAsync(Stack),
        ["stack", "init", ..] => InitAsync(),
        ["config", "set-all", ..] => SetAsync(),
        ["preview", ..] => PlanAsync(),
        ["up", ..] => UpdateAsync(UpAsync),
        ["refresh", ..] => UpdateAsync(() => state.ReadAsync(Stack)),
        ["cancel", ..] => state.DeleteLocksAsync(Stack),
        ["destroy", ..] when args.Contains("--exclude") && CliVersion.Minor < 158 => throw new CliException("unknown flag: --exclude"),
        ["destroy", ..] when file.Config.Count == 0 && CliVersion.Minor < 249 =>
            throw new CliException($"validating stack config: Stack '{Stack}' is missing configuration values"),
        ["destroy", ..] => UpdateAsync(DestroyAsync),
        ["state", "unprotect", var urn, ..] => state.LockedAsync(Stack, () => UnprotectAsync(urn)),
        ["stack", "output", ..] => OutputAsync(),
        ["stack", "export", ..] => ExportAsync(),
        ["stack", "history", ..] => SayAsync("[]"),
        _ => throw new CliException($"the test double of pulumi does not know: {string.Join(' ', args)}"),
    };

    private static string? Option(string[] args, string name) => Array.IndexOf(args, name) is var at and >= 0 ? args[at + 1] : null;

    private IEnumerable<string> All(string name) => args.Zip(args.Skip(1)).Where(pair => pair.First == name).Select(pair => pair.Second);

    private static Task SayAsync(string text) => Console.Out.WriteLineAsync(text);

    private async Task InitAsync()
    {
        await state.OpenAsync();
        var provider = Option(args, "--secrets-provider") ?? "";
        await StateBucket.UseKeyAsync(provider, "kms:Encrypt");
        file.SetProvider(provider);
        await state.WriteAsync(Stack, new JsonObject { ["secretsProvider"] = provider });
    }

    private async Task SetAsync()
    {
        await state.ReadAsync(Stack);
        foreach (var pair in All("--plaintext").Select(pair => pair.Split('=', 2))) file.Config[pair[0]] = pair[1];
        file.Save();
    }

    private async Task<(JsonObject Checkpoint, string Graph, GraphDiff Diff)> PlanAsync()
    {
        var checkpoint = await state.ReadAsync(Stack);
        await UnlockSecretsAsync(checkpoint);
        var config = InfraConfig.FromKeys(key => file.Config.GetValueOrDefault($"{InfraProgram.Project}:{key}"));
        var graph = await GraphExport.ExportAsync(config, Stack);
        var (before, after) = (Graph(checkpoint), ResourceGraph.Parse(graph));
        var diff = GraphDiff.Between(before, after);
        Tell(
            diff.Added.Select(resource => (resource, "create"))
                .Concat(diff.Changed.Select(pair => (pair.Key, "update"))).Concat(diff.Removed.Select(resource => (resource, "delete"))),
            after.Resources.Count(resource => resource.Custom) - diff.Added.Count - diff.Changed.Count);
        RefuseProtected(diff.Removed);
        return (checkpoint, graph, diff);
    }

    /// <summary>After one interrupt it finishes what is under way. A second one ends it at once.</summary>
    private async Task UpdateAsync(Func<Task> update)
    {
        var interrupts = 0;
        using var signals = PosixSignalRegistration.Create(
            PosixSignal.SIGINT, got => got.Cancel = Interlocked.Increment(ref interrupts) < 2);
        await state.LockedAsync(Stack, update);
        if (interrupts > 0) throw new CliException("update canceled");
    }

    private async Task UpAsync()
    {
        var (checkpoint, graph, _) = await PlanAsync();
        await ApplyAsync(checkpoint, graph);
    }

    private async Task DestroyAsync()
    {
        var checkpoint = await state.ReadAsync(Stack);
        await UnlockSecretsAsync(checkpoint);
        var graph = JsonNode.Parse((string)checkpoint["graph"]!)!;
        var kept = All("--exclude").ToHashSet();
        RefuseProtected(Graph(checkpoint)!.Resources.Where(resource => !kept.Contains(resource.Urn)));
        var resources = graph["resources"]!.AsArray();
        foreach (var gone in resources.Where(resource => !kept.Contains((string)resource!["urn"]!)).ToArray()) resources.Remove(gone);
        graph["deletesVolumes"] = true;
        await ApplyAsync(checkpoint, graph.ToJsonString());
    }

    private async Task ApplyAsync(JsonObject checkpoint, string graph)
    {
        await Caller.ApplyAsync(administrator, graph);
        checkpoint["graph"] = graph;
        await state.WriteAsync(Stack, checkpoint);
    }

    private async Task UnprotectAsync(string urn)
    {
        var checkpoint = await state.ReadAsync(Stack);
        var graph = JsonNode.Parse((string?)checkpoint["graph"] ?? """{"resources":[]}""")!;
        var resource = graph["resources"]!.AsArray().FirstOrDefault(each => (string?)each!["urn"] == urn)
            ?? throw new CliException($"No such resource {urn} exists in the current state");
        resource["protect"] = false;
        checkpoint["graph"] = graph.ToJsonString();
        await state.WriteAsync(Stack, checkpoint);
    }

    private async Task OutputAsync()
    {
        var checkpoint = await state.ReadAsync(Stack);
        await StateBucket.UseKeyAsync((string?)checkpoint["secretsProvider"] ?? "", "kms:Decrypt");
        await SayAsync(Graph(checkpoint)?.Outputs.GetRawText() ?? "{}");
    }

    private async Task ExportAsync()
    {
        var checkpoint = await state.ReadAsync(Stack);
        await StateBucket.UseKeyAsync((string?)checkpoint["secretsProvider"] ?? "", "kms:Decrypt");
        var export = new { version = 3, deployment = new { resources = Graph(checkpoint)?.Resources } };
        await SayAsync(JsonSerializer.Serialize(export, JsonSerializerOptions.Web));
    }

    /// <summary>By the stack's file, and only where the environment allows it by the state: a clean checkout has no such file.</summary>
    private async Task UnlockSecretsAsync(JsonObject checkpoint)
    {
        var provider = file.Provider;
        if (provider.Length == 0 && Environment.GetEnvironmentVariable("PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER") is "true" or "1")
            provider = (string?)checkpoint["secretsProvider"] ?? "";
        else if (provider.Length > 0 && !file.HasKey) await StateBucket.UseKeyAsync(provider, "kms:Encrypt");
        if (provider is "" or "passphrase" && Environment.GetEnvironmentVariable("PULUMI_CONFIG_PASSPHRASE") is null)
            throw new CliException(
                "getting secrets manager: passphrase must be set with PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE environment variables");
        await StateBucket.UseKeyAsync(provider, "kms:Decrypt");
    }

    private static ResourceGraph? Graph(JsonObject checkpoint) =>
        (string?)checkpoint["graph"] is { } graph ? ResourceGraph.Parse(graph) : null;

    private static void RefuseProtected(IEnumerable<GraphResource> resources)
    {
        if (resources.FirstOrDefault(resource => resource is { Custom: true, Protect: true }) is { } kept)
            throw new CliException($"unable to delete resource \"{kept.Urn}\"\nas it is currently marked for protection.");
    }

    // As the engine writes its event log: a JSON object on each line.
    private void Tell(IEnumerable<(GraphResource Resource, string Operation)> steps, int same)
    {
        if (Option(args, "--event-log") is not { } log) return;
        var all = steps.ToList();
        var events = all.Select(step => (object)new
        {
            resourcePreEvent = new { metadata = new { op = step.Operation, urn = step.Resource.Urn, type = step.Resource.Type, provider = "" } },
        }).Append(new
        {
            summaryEvent = new
            {
                resourceChanges = all.GroupBy(step => step.Operation).ToDictionary(group => group.Key, group => group.Count())
                    .Append(KeyValuePair.Create("same", same)).ToDictionary(),
            },
        });
        File.WriteAllLines(log, events.Select(each => JsonSerializer.Serialize(each)));
    }
}
