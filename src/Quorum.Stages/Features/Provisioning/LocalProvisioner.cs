using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Pulumi.Automation;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Features.Provisioning;

/// <summary>
/// What the embedded AWS answers. Fields that a later one adds are ignored, and a missing one means that there is nothing of the kind.
/// </summary>
/// <param name="Applied">What was created or changed.</param>
/// <param name="NoLocalMeaning">Resources that have no effect on the embedded AWS and are only recorded.</param>
/// <param name="Balancer">The load balancer's address.</param>
internal sealed record ApplyReport(
    string[]? Applied, string[]? Removed, RecordedOnly[]? NoLocalMeaning, SlotInstance[]? Instances, string? Balancer = null)
{
    public bool ChangedNothing => Applied is null or [] && Removed is null or [];

    /// <summary>Private address by slot.</summary>
    public IReadOnlyDictionary<string, string> Addresses => (Instances ?? []).ToDictionary(each => each.Slot, each => each.Address);
}

internal sealed record RecordedOnly(string Type, int Count);

internal sealed record SlotInstance(string Slot, string Address);

/// <summary>Exports the graph of the program that also runs on AWS, and applies it to the embedded AWS.</summary>
internal sealed class LocalProvisioner(
    QuorumSettings settings, HttpClient http, IReadOnlyCollection<string>? allowed = null, PlanCheck? check = null)
{
    public async Task<ProvisionResult> RunAsync(InfraConfig config, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        var applied = await AppliedGraph.ReadAsync(settings, cancellation);
        var identity = GraphIdentity.Of(config, settings.Profile);
        var json = applied?.Identity == identity ? applied.Json : await GraphExport.ExportAsync(config, settings.Profile);
        var graph = applied?.Json == json ? applied.Graph : ResourceGraph.Parse(json);
        var diff = GraphDiff.Between(applied?.Graph, graph);
        await GuardAsync(diff, check, allowed ?? [], cancellation);
        var count = graph.Resources.Count(resource => resource.Custom);
        progress.Report(new("graph", "applying", Detail: $"{count} resources"));
        var report = await ApplyAsync(DriftGuard.SlotsLosingData(Steps(diff)).Count > 0 ? DeletingVolumes(json) : json, cancellation);
        var unchanged = applied?.Json == json && report.ChangedNothing;
        await AppliedGraph.SaveAsync(settings, new(json, identity), cancellation);

        var outputs = OutputsReader.Read(graph.Outputs, report.Addresses, report.Balancer);
        (string, string)[] facts =
        [
            ("resources", $"{count}"), ("slots", $"{outputs.Slots.Count}"), ("added", $"{diff.Added.Count}"),
            ("changed", $"{diff.Changed.Count}"), ("removed", $"{diff.Removed.Count}"),
            ("kept on record only", $"{report.NoLocalMeaning?.Sum(kind => kind.Count) ?? 0}"),
        ];
        var removed = diff.Removed.Count == 0 ? "" : $", {diff.Removed.Count} removed";
        var summary = $"{count} resources, {outputs.Slots.Count} slots in {outputs.Zones.Count()} zones{removed}";
        var outcome = unchanged
            ? StageOutcome.Unchanged(ProvisionStage.Name, $"{summary}: nothing to change", facts)
            : StageOutcome.Changed(ProvisionStage.Name, summary, facts);
        return new(outcome, outputs, diff.Changes);
    }

    public static async Task<IReadOnlyList<InfraChange>> PreviewAsync(
        QuorumSettings settings, InfraConfig config, PlanCheck? check, CancellationToken cancellation)
    {
        var graph = ResourceGraph.Parse(await GraphExport.ExportAsync(config, settings.Profile));
        var applied = await AppliedGraph.ReadAsync(settings, cancellation);
        var diff = GraphDiff.Between(applied?.Graph, graph);
        if (check is not null) await check(Steps(diff), cancellation);
        return diff.Changes;
    }

    /// <summary>The same guards as on an account: removing a slot removes its data volume.</summary>
    /// <exception cref="StageException">One of them stops the change.</exception>
    public static async Task GuardAsync(
        GraphDiff diff, PlanCheck? check, IReadOnlyCollection<string> allowed, CancellationToken cancellation)
    {
        if (check is not null) await check(Steps(diff), cancellation);
        DriftGuard.Require(Steps(diff), allowed);
    }

    // Only for a plan that the guards have let pass: a person has named each of its volumes.
    private static string DeletingVolumes(string json)
    {
        var graph = JsonNode.Parse(json)!;
        graph["deletesVolumes"] = true;
        return graph.ToJsonString();
    }

    private static List<PlannedStep> Steps(GraphDiff diff) =>
    [
        .. diff.Added.Select(each => new PlannedStep(each.Urn, each.Type, OperationType.Create)),
        .. diff.Changed.Select(each => new PlannedStep(each.Key.Urn, each.Key.Type, OperationType.Update)),
        .. diff.Removed.Select(each => new PlannedStep(each.Urn, each.Type, OperationType.Delete)),
    ];

    /// <summary>Reads what there is now and repairs nothing, like reading a stack's outputs on an account.</summary>
    public Task<ApplyReport> LookAsync(CancellationToken cancellation) => AskAsync(null, cancellation);

    public Task<ApplyReport> ApplyAsync(string graph, CancellationToken cancellation) =>
        AskAsync(new StringContent(graph, Encoding.UTF8, "application/json"), cancellation);

    private async Task<ApplyReport> AskAsync(HttpContent? graph, CancellationToken cancellation)
    {
        var url = new Uri($"{settings.LocalEndpoint}/_quorum/apply");
        try
        {
            using var answer = graph is null ? await http.GetAsync(url, cancellation) : await http.PostAsync(url, graph, cancellation);
            var text = await answer.Content.ReadAsStringAsync(cancellation);
            return answer.IsSuccessStatusCode
                ? JsonSerializer.Deserialize<ApplyReport>(text, JsonSerializerOptions.Web)!
                : throw new StageException(
                    $"The embedded AWS refused the graph ({(int)answer.StatusCode}): {text}",
                    $"See {Path.Combine(settings.LocalFolder, "log.txt")}");
        }
        catch (HttpRequestException refused)
        {
            throw new StageException(
                $"The embedded AWS does not answer on {settings.LocalEndpoint}: {refused.Message}", Advice.To("LocalUp"), refused);
        }
    }
}
