using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Amazon.ECS;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Features.Declarations.Indices;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Resources;
using Quorum.LocalCloud.Ssm;

namespace Quorum.Scenarios.Interruptions.Ends;

/// <summary>Collects the final state in AWS: SSM parameters, resources, ECS services and task definition revisions.</summary>
internal sealed partial class AwsFacts(Lab lab, InitialState initialState, Facts facts)
{
    /// <summary>A record that contains an empty list is treated as absent.</summary>
    private const string EmptyList = "[]";

    /// <summary>The fields of the roll record that affect the next command. The other fields only describe the roll's history.</summary>
    private static readonly string[] ComparedRollFields = ["end", "back", "open", "allocation"];

    /// <summary>
    /// Each service's current revision, plus earlier revisions that differ from it only by a restart. None of them is a rollback target.
    /// </summary>
    private readonly HashSet<(string Slot, string Number)> _currentRevisions = [];

    public async Task AddAsync(Dictionary<string, string> parameters)
    {
        var inventory = lab.World.Get<Inventory>();
        if (inventory.Instances.Exists(instance => instance.Runs)) await AddServicesAsync();

        await AddRollbackPointAsync();
        await AddDeclaredIndicesAsync();
        foreach (var (name, value) in parameters.Where(parameter => !RunRecordPattern.IsMatch(parameter.Key)))
        {
            if (name.Contains("/roll/indices", StringComparison.Ordinal)) continue;

            if (name.EndsWith("/roll/record", StringComparison.Ordinal)) AddRoll(JsonNode.Parse(value)!);
            else if (name.EndsWith("/roll/deployed", StringComparison.Ordinal)) facts.Add($"parameter {name}", RollId.Replace(value, ""));
            else if (value != EmptyList) facts.Add($"parameter {TimeOrId.Replace(name, "*")}", Describe(name, value));
        }
        facts.Add("parameters with a time in their name", $"{parameters.Keys.Count(name => TimeOrId.IsMatch(name))}");

        var resources = lab.World.Get<ResourceStore>().Keys.Order(StringComparer.Ordinal).ToList();
        facts.Add("resources", $"{resources.Count}, {Facts.Digest(resources)}");
        foreach (var instance in inventory.Instances.Where(instance => instance.Runs))
            facts.Add($"instance of {instance.Group}", $"{instance.Type}, {initialState.NewOrUnchanged(instance.Id)}");
    }

    private async Task AddRollbackPointAsync()
    {
        using var context = new StageContext(lab.Settings, lab.Clock);
        var (deployed, history) = await context.Deployed.ReadRecordAsync(CancellationToken.None);
        facts.Add("the history", history.Damage ?? "readable");
        foreach (var (slot, revision) in deployed.LastChange?.Revisions?.AsEnumerable() ?? [])
            facts.Add($"the rollback point of {slot}", await DescribeRevisionAsync(context.EcsCluster, revision));
    }

    /// <summary>The record is compressed and contains times, so it is compared by its fields and with the index that it names.</summary>
    private async Task AddDeclaredIndicesAsync()
    {
        using var context = new StageContext(lab.Settings, lab.Clock);
        var store = await IndexStore.OpenAsync(context, CancellationToken.None);
        foreach (var (alias, firstIndex) in store.RolloverAliases) facts.Add($"the rollover alias {alias}", firstIndex);
        foreach (var (alias, record) in store.Indices)
        {
            var live = await lab.SendAsync("GET", $"/{record.Index}/_settings");
            var isOfLiveIndex = live.Contains($"\"{record.CreationDate}\"", StringComparison.Ordinal);
            facts.Add($"the record of {alias}", HistoryStore.TextOf(record with { CreationDate = 0, Since = default }));
            facts.Add($"the record of {alias} has the creation date of {record.Index}", $"{isOfLiveIndex}");
        }
    }

    private void AddRoll(JsonNode record)
    {
        foreach (var field in ComparedRollFields) facts.Add($"'{field}' of the last roll", $"{record[field]?.ToJsonString()}");

        // A rollback reverts a slot if the roll touched it, or found it on an unverified revision (recorded as "1<2").
        var touched = record["touched"]!.AsArray().SelectMany(set => $"{set}".Split(' ')).ToList();
        foreach (var (slot, previous) in record["previous"]!.AsObject())
        {
            var revisions = $"{previous}".Split('<');
            var wouldRollBack = touched.Contains(slot) || revisions is [_, _];
            if (wouldRollBack && !_currentRevisions.Contains((slot, revisions[0]))) facts.Add($"the way back of {slot}", revisions[0]);
        }
    }

    private string Describe(string name, string value)
    {
        var initialValue = initialState.Parameters.GetValueOrDefault(name);
        var isSecret = lab.World.Get<ParameterStore>().Find(name)!.IsSecure;
        var certificates = Regex.Count(value, "BEGIN CERTIFICATE");
        if (!isSecret && certificates == 0 && !RandomValuedParameter.IsMatch(name)) return TimeOrId.Replace(value, "*");

        var newOrUnchanged = value == initialValue ? "as before" : "new";
        return certificates == 0 ? newOrUnchanged : $"{newOrUnchanged}, with {certificates} certificates";
    }

    private async Task AddServicesAsync()
    {
        var settings = lab.Settings;
        using var aws = new AwsClients(settings, lab.Clock);
        var ecs = new EcsClusterReader(aws.Ecs, settings.EcsClusterName);

        foreach (var service in await ecs.ServicesAsync(CancellationToken.None))
        {
            await AddRestartAsync(ecs, service.ServiceName, service.TaskDefinition);
            var revision = await DescribeRevisionAsync(ecs, service.TaskDefinition);
            facts.Add($"service {service.ServiceName}", $"wants {service.DesiredCount} of {revision}");
        }
        foreach (var task in await ecs.TasksAsync([DesiredStatus.RUNNING], CancellationToken.None))
            facts.Add($"task of {task.Group}", await DescribeRevisionAsync(ecs, task.TaskDefinitionArn));
    }

    private async Task AddRestartAsync(EcsClusterReader ecs, string slot, string arn)
    {
        var current = (await ecs.DefinitionAsync(arn, CancellationToken.None))!;
        _currentRevisions.Add((slot, $"{current.Revision}"));
        if (TaskDefinitionContent.RestartOf(current) is null) return;

        facts.Add($"the revision of {slot}", "made by Restart");
        for (var number = 1; number < current.Revision; number++)
        {
            var former = await ecs.DefinitionAsync($"{current.Family}:{number}", CancellationToken.None);
            if (former is not null && TaskDefinitionContent.OnlyRestarts(former, current)) _currentRevisions.Add((slot, $"{number}"));
        }
    }

    /// <summary>
    /// Describes a revision by its content instead of its number, because a second run may register the same content again.
    /// </summary>
    private static async Task<string> DescribeRevisionAsync(EcsClusterReader ecs, string arn)
    {
        var container = (await ecs.DefinitionAsync(arn, CancellationToken.None))!.ContainerDefinitions[0];
        var variables = (container.Environment ?? []).Select(variable => $"{variable.Name}={variable.Value}");
        var secrets = (container.Secrets ?? []).Select(secret => $"{secret.Name}={TimeOrId.Replace(secret.ValueFrom, "*")}");
        return $"image {container.Image[^8..]} with settings {Facts.Digest(variables.Concat(secrets))}";
    }

    /// <summary>Matches the parameters that record the course of a run, which are expected to differ after an interruption.</summary>
    [GeneratedRegex("/roll/(lock|last-drain|runs|stack|history/.*)$")]
    private static partial Regex RunRecordPattern { get; }

    /// <summary>
    /// Matches the fields that differ after an interruption: the roll's id, which contains its start time, and the history.
    /// </summary>
    [GeneratedRegex(@",""roll"":""[^""]*""|,""history"":\{[^}]*\}")]
    private static partial Regex RollId { get; }

    [GeneratedRegex("/(bootstrapped$|api-key-ids/)")]
    private static partial Regex RandomValuedParameter { get; }

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT[\d:.]+|\d{8}-\d{6}-\d{3}|\b[0-9a-f]{32}\b")]
    private static partial Regex TimeOrId { get; }
}
