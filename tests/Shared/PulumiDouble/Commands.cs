using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Infra.Tests;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.PulumiDouble;

internal sealed class CliException(string message, int exitCode = 1) : Exception(message)
{
    public const int StackNotFound = 6;

    public int ExitCode => exitCode;
}

/// <summary>
/// The Pulumi CLI as the pipeline uses it, for an embedded AWS: the program of <c>infra/</c> in the current folder, its state in a bucket.
/// What the real one would be refused, this one is: each access to the state and its key is asked for with the caller's own keys.
/// The work on the resources is that of <see cref="EmbeddedEngine"/>.
/// </summary>
internal sealed class Commands(string buckets, LocalAccessKey administrator, string[] args)
{
    private const string EventLogOption = "--event-log=";

    private static readonly Version CliVersion = new(Environment.GetEnvironmentVariable("PULUMI_DOUBLE_VERSION") ?? "3.200.0");

    private readonly StateBucket state = new(buckets, Environment.GetEnvironmentVariable("PULUMI_BACKEND_URL"));
    private readonly StackFile file = new($"Pulumi.{StackIn(args)}.yaml");

    private string Stack => StackIn(args);

    // The Automation API puts these two options before the command.
    private string[] Command => [.. args.SkipWhile(word => word == "--non-interactive" || IsEventLog(word))];

    private QuorumSettings Settings =>
        Configs.Local(state.Resources) with { Profile = Stack, Region = Caller.Region, LocalPort = new Uri(Caller.Endpoint).Port };

    private InfraConfig Config => InfraConfig.FromKeys(key => file.Config.GetValueOrDefault($"{InfraProgram.Project}:{key}"));

    private EmbeddedBackend Backend => new(Settings, SystemClock.Instance);

    private List<string>? Targets => args.Contains("--target") ? [.. All("--target").Except([RootUrn])] : null;

    public Task RunAsync() => Command switch
    {
        ["version", ..] => SayAsync($"v{CliVersion}"),
        ["login", ..] => state.OpenAsync(),
        ["stack", "select", ..] => state.ReadAsync(Stack),
        ["stack", "init", ..] => InitAsync(),
        ["config", "set-all", ..] => SetAsync(),
        ["preview", ..] => EngineAsync(writes: false, PreviewAsync),
        ["up", ..] => UpdateAsync(engine => engine.ApplyAsync(args.Contains("--refresh"), default)),
        ["refresh", ..] => UpdateAsync(engine => engine.RefreshAsync(Targets, default)),
        ["cancel", ..] => state.DeleteLocksAsync(Stack),
        ["destroy", ..] when args.Contains("--exclude") && CliVersion.Minor < 158 => throw new CliException("unknown flag: --exclude"),
        ["destroy", ..] when file.Config.Count == 0 && CliVersion.Minor < 249 =>
            throw new CliException($"validating stack config: Stack '{Stack}' is missing configuration values"),
        ["destroy", ..] => UpdateAsync(engine => engine.DestroyAsync([.. All("--exclude")], default)),
        ["state", "unprotect", .., "--", var urn] => UpdateAsync(engine => engine.UnprotectAsync(urn, default)),
        ["stack", "import", ..] => UpdateAsync(ImportAsync),
        ["stack", "output", ..] => PrintAsync(stack => stack.Graph.Outputs),
        ["stack", "export", ..] => PrintAsync(ExportOf),
        ["stack", "history", ..] => HistoryAsync(),
        _ => throw new CliException($"the test double of pulumi does not know: {string.Join(' ', args)}"),
    };

    private static string? Option(string[] args, string name) => Array.IndexOf(args, name) is var at and >= 0 ? args[at + 1] : null;

    // Only "stack init" names its stack without an option.
    private static string StackIn(string[] args) => Option(args, "--stack") ?? (args is [.., "--", var name] ? name : "");

    private static bool IsEventLog(string argument) => argument.StartsWith(EventLogOption, StringComparison.Ordinal);

    private IEnumerable<string> All(string name) => args.Zip(args.Skip(1)).Where(pair => pair.First == name).Select(pair => pair.Second);

    private static Task SayAsync(string text) => Console.Out.WriteLineAsync(text);

    private async Task InitAsync()
    {
        await state.OpenAsync();
        var provider = Option(args, "--secrets-provider") ?? "";
        await StateBucket.UseKeyAsync(provider, "kms:Encrypt");
        file.SetProvider(provider);
        await state.CreateAsync(Stack, new JsonObject { ["secretsProvider"] = provider });
        await Backend.SaveAsync(StackState.Missing);
    }

    private async Task HistoryAsync()
    {
        var checkpoint = await state.ReadAsync(Stack);
        if (args.Contains("--show-secrets")) await UnlockSecretsAsync(checkpoint);
        await SayAsync("[]");
    }

    private async Task SetAsync()
    {
        await state.ReadAsync(Stack);
        foreach (var pair in All("--plaintext").Select(pair => pair.Split('=', 2))) file.Config[pair[0]] = pair[1];
        file.Save();
    }

    private async Task EngineAsync(bool writes, Func<EmbeddedEngine, Task> command)
    {
        await UnlockSecretsAsync(await state.ReadAsync(Stack));
        using var engine =
            new EmbeddedEngine(Settings, writes, new(Settings, new(new SimulatedCrash(administrator))), SystemClock.Instance);
        await engine.ConfigureAsync(Config, default);
        try
        {
            await command(engine);
        }
        catch (RefusedCallException refused)
        {
            foreach (var create in refused.FailedCreates)
            {
                var op = (await Backend.ReadAsync()).Graph.ByUrn(create.Urn) is null ? "create" : "create-replacement";
                Tell(new { resOpFailedEvent = new { metadata = new { op, create.Urn, create.Type, @new = StateOf(create) } } });
            }

            foreach (var urn in refused.FailedDeletes) Tell(new { resOpFailedEvent = new { metadata = new { op = "delete", urn } } });

            TellError(refused.Urn, refused.Reason);
            throw new CliException("update failed");
        }
    }

    private async Task PreviewAsync(EmbeddedEngine engine)
    {
        var plan = await engine.PreviewAsync(args.Contains("--refresh"), default);
        var present = StateWith(new { tags = plan.PresentTags.ToDictionary(key => key, _ => "") });
        foreach (var gone in plan.MissingResources)
            Tell(new { resOutputsEvent = new { metadata = new { op = "refresh", gone.Urn, gone.Type, old = StateOf(gone) } } });

        // A change of the provider's settings is a step of its own.
        const string provider = "pulumi:providers:aws";
        var saved = (await Backend.ReadAsync()).Graph;
        if (new ForeignTags(Config, saved).KeysToIgnore().Except(StackTags.IgnoredBy(saved)).Any())
            Tell(new { resourcePreEvent = new { metadata = new { op = "update", urn = $"{provider}::default", type = provider } } });

        foreach (var step in plan.Steps)
        {
            var wanted = plan.Creates.Where(create => create.Urn == step.Urn).Select(StateOf).FirstOrDefault();
            var tags = plan.PresentTags.Where(key => !plan.RemovedTags.Contains((step.Urn, key))).ToDictionary(key => key, _ => "");
            wanted ??= new { inputs = new { tags }, outputs = new { } };

            var operation = JsonNamingPolicy.KebabCaseLower.ConvertName($"{step.Operation}");
            string[] parts = operation == "replace" ? ["create-replacement", operation, "delete-replaced"] : [operation];
            foreach (var op in parts)
                Tell(new { resourcePreEvent = new { metadata = new { op, step.Urn, step.Type, old = present, @new = wanted } } });
        }

        var (old, @new) = (StateWith(new { differ = false }), StateWith(new { differ = plan.ChangesState }));
        Tell(new { resOutputsEvent = new { metadata = new { op = "same", urn = RootUrn, type = PulumiExport.RootType, old, @new } } });
        Tell(new { summaryEvent = new { resourceChanges = new { Same = plan.UnchangedCount } } });

        foreach (var step in plan.BlockedSteps) TellError(step.Urn, "it cannot be deleted\nbecause it is protected.");
        if (plan.BlockedSteps.Count > 0) throw new CliException("preview failed");
    }

    /// <summary>After one interrupt it finishes what is under way. A second one ends it at once.</summary>
    private async Task UpdateAsync(Func<EmbeddedEngine, Task> update)
    {
        var interrupts = 0;
        using var signals = PosixSignalRegistration.Create(
            PosixSignal.SIGINT, got => got.Cancel = Interlocked.Increment(ref interrupts) < 2);
        await state.LockedAsync(Stack, async () =>
        {
            // The lock in the bucket is the one that counts.
            Backend.Unlock();
            await state.WriteAsync(Stack, await state.ReadAsync(Stack));
            await EngineAsync(writes: true, update);
        });
        if (interrupts > 0) throw new CliException("update canceled");
    }

    private Task ImportAsync(EmbeddedEngine _)
    {
        var imported = PulumiExport.Read(JsonElement.Parse(File.ReadAllText(Option(args, "--file")!)));
        var (graph, pending) = imported;
        var earlier = new HashSet<string>();
        foreach (var resource in graph.Resources)
        {
            if (!resource.Urn.StartsWith($"urn:pulumi:{Stack}::")) throw new CliException($"{resource.Urn} is from a different stack");
            if (resource.Dependencies.Except(earlier).Any()) throw new CliException($"{resource.Urn} needs a missing or later resource");
            if (!earlier.Add(resource.Urn) && !resource.IsSuperseded) throw new CliException($"duplicate resource {resource.Urn}");
        }

        foreach (var each in pending) Console.Error.WriteLine($"warning: removing pending operation on {each.Resource.Urn}");
        var resources = graph.Resources.Where(each => each.Urn != RootUrn).Select(each => each with { Outputs = OutputsOf(each) });
        return Backend.SaveAsync(new(graph with { Resources = [.. resources] }, Pending: []));

        JsonElement? OutputsOf(GraphResource resource) =>
            !resource.IsSuperseded && imported.Outputs![resource.Urn] is { ValueKind: JsonValueKind.Object } outputs ? outputs : null;
    }

    private async Task PrintAsync(Func<StackState, object> part)
    {
        var checkpoint = await state.ReadAsync(Stack);
        await StateBucket.UseKeyAsync((string?)checkpoint["secretsProvider"] ?? "", "kms:Decrypt");
        await SayAsync(JsonSerializer.Serialize(part(await Backend.ReadAsync()), JsonSerializerOptions.Web));
    }

    private string RootUrn => $"urn:pulumi:{Stack}::{InfraProgram.Project}::{PulumiExport.RootType}::{InfraProgram.Project}-{Stack}";

    private object ExportOf(StackState stack)
    {
        // The engine keeps each resource after those that it needs, and drops references to what is gone.
        var ordered = ResourceOrder.Of(stack.Graph).Concat(stack.Graph.Resources.Where(each => each.IsSuperseded)).ToList();
        var known = ordered.Select((each, place) => new
        {
            each.Type,
            each.Urn,
            each.Parent,
            each.Custom,
            each.Id,
            dependencies = each.Dependencies.Intersect(ordered.Take(place).Select(earlier => earlier.Urn)),
            each.Protect,
            each.Inputs,
            outputs = each.IsAdopted ? each.Outputs : each.Outputs ?? each.Inputs,
            pendingReplacement = each.IsPendingReplacement,
            delete = each.IsSuperseded,
            created = each.IsAdopted ? null : "2026-01-01T00:00:00Z",
        });
        object[] resources = [new { urn = RootUrn, type = PulumiExport.RootType, stack.Graph.Outputs }, .. known];
        var pending = stack.Pending.Select(each => new { type = each.Kind, resource = each.Resource with { Id = null } });
        return new { version = 3, deployment = new { resources, pending_operations = pending } };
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

    // The engine sends both inputs and outputs with every state, and the Automation API fails without either.
    private static object StateWith(object outputs) => new { inputs = new { }, outputs };

    private static object StateOf(GraphResource resource) =>
        new { resource.Id, resource.Parent, resource.Custom, resource.Protect, resource.Inputs, outputs = new { } };

    private void TellError(string? urn, string message) => Tell(new { diagnosticEvent = new { urn, message, severity = "error" } });

    // As the engine writes its event log: a JSON object on each line.
    private void Tell(object told)
    {
        if (args.FirstOrDefault(IsEventLog)?[EventLogOption.Length..] is { } log)
            File.AppendAllLines(log, [JsonSerializer.Serialize(told, JsonSerializerOptions.Web)]);
    }
}
