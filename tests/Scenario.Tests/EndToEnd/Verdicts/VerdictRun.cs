using System.Text.Json.Nodes;
using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Features.Declarations;
using Quorum.Features.Logins;
using Quorum.Rollout;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>
/// Generates definitions, and checks that Plan and a real node agree on them. If Plan accepts a definition, the node must accept what
/// Deploy would send. If Plan rejects a definition, the node must reject the file's content.
/// </summary>
internal sealed class VerdictRun(ElasticsearchClient client, string repository, int seed)
{
    private const string Name = DefinitionValidators.Name;

    /// <summary>Templates are tested less often, because a pair of templates takes ten requests and other definitions take two.</summary>
    private const int RoundsPerTemplateCheck = 5;

    /// <summary>The messages for settings that Quorum deliberately rejects, even if a node accepts them.</summary>
    private static readonly string[] IntendedDifferences =
        ["is managed by Quorum during rolls", "is for emergencies", "is a secret", ", because then "];

    private readonly RandomChoices _random = new(seed);
    private readonly Dictionary<string, (int Generated, int Refused)> _counts = [];

    public List<string> Differences { get; } = [];

    /// <summary>Settings that the node rejects, but that Plan accepts because Quorum has no description of them.</summary>
    public List<string> RefusedOnlyByDeploy { get; } = [];

    public string Summary =>
        $"{_counts.Values.Sum(count => count.Generated)} definitions, {Differences.Count} verdicts differ, "
        + $"and {RefusedOnlyByDeploy.Count} more of settings without a list, which Deploy refuses before the roll; "
        + string.Join(
            ", ", _counts.Select(each => $"{each.Key} {each.Value.Generated} ({each.Value.Refused} refused)"));

    public async Task RunAsync(int rounds, CancellationToken cancellation)
    {
        var root = await client.DefinitionsAsync("/", cancellation);
        var validators = new DefinitionValidators(client, ElasticsearchVersion.Parse($"{root!["version"]!["number"]}"), cancellation);
        var privileges = await client.DefinitionsAsync("/_security/privilege/_builtin", cancellation);
        var clusterSettings = await client.DefinitionsAsync(
            "/_cluster/settings?include_defaults=true&flat_settings=true", cancellation);

        var policies = new PolicySamples(_random);
        var roles = new RoleSamples(_random, privileges!);
        var settings = new SettingSamples(_random, clusterSettings!["defaults"]!.AsObject());
        var templates = new TemplateSamples(_random);
        for (var round = 0; round < rounds; round++)
        {
            await CompareAsync(validators, Kind.Ilm, policies.Lifecycle());
            await CompareAsync(validators, Kind.Slm, policies.Snapshot(repository));
            await CompareAsync(validators, Kind.Role, roles.Role());
            for (var each = 0; each < 3; each++) await CompareSettingsAsync(validators, settings.Settings());
            if (round % RoundsPerTemplateCheck != 0) continue;

            await CompareAsync(validators, Kind.Pipeline, templates.Pipeline());
            await CompareReaderAsync(validators, roles.Reader());
            await CompareTemplatesAsync(validators, templates);
        }
    }

    private static (string, JsonObject) FileOf(Kind kind, JsonObject body) => ($"{kind.Folder}/{Name}.json", body);

    private async Task CompareAsync(DefinitionValidators validators, Kind kind, JsonObject body)
    {
        // The test nodes require no licence for searchable snapshots. Elastic's nodes require one, but check it last.
        var content = new ClusterContent { HasBasicLicence = kind != Kind.Ilm, Repositories = { repository } };
        var (planError, changes) = await validators.PlanAsync(content, FileOf(kind, body));
        var nodeError = await validators.ValidateOnNodeAsync((kind, changes?.Changes[0].Wanted!.Body.AsObject() ?? body));

        var lacksOnlyLicence = kind == Kind.Ilm && nodeError?.Contains("non-compliant", StringComparison.Ordinal) == true;
        Record(kind.Folder, body, planError, lacksOnlyLicence ? null : nodeError);
    }

    private async Task CompareSettingsAsync(DefinitionValidators validators, JsonObject settings)
    {
        var (planError, changes) = await validators.PlanAsync(new(), ("settings.json", settings));
        if (IntendedDifferences.Any(phrase => planError?.Contains(phrase, StringComparison.Ordinal) == true)) return;

        var nodeError = await validators.ValidateSettingsOnNodeAsync(settings);
        if (changes is not null && nodeError is not null && settings.All(setting => validators.CannotValidate(setting.Key)))
        {
            planError = await validators.ValidateBeforeRollAsync(changes);
            if (planError is not null) RefusedOnlyByDeploy.Add(planError);
        }

        Record(Kind.Setting.Folder, settings, planError, nodeError);
    }

    private async Task CompareReaderAsync(DefinitionValidators validators, JsonObject reader)
    {
        var (planError, changes) = await validators.PlanAsync(new(), ("users.json", new() { [Name] = reader }));
        var account = changes?.Changes[0].Wanted!.Account ?? Account.Reader(Name, JsonTree.Texts(reader["read"]));
        Record(Kind.User.Folder, reader, planError, await validators.ValidateOnNodeAsync((Kind.Role, account.OwnRole!.ToJson())));
    }

    /// <summary>
    /// Compares the verdicts on a pair of templates. Another pair is stored first if the node accepts it, so that Deploy has to update
    /// existing templates.
    /// </summary>
    private async Task CompareTemplatesAsync(DefinitionValidators validators, TemplateSamples samples)
    {
        var (component, template) = samples.ComponentAndTemplate(Name);
        var nodeError = await validators.ValidateOnNodeAsync((Kind.Component, component), (Kind.Template, template));

        var content = new ClusterContent();
        var earlier = samples.ComponentAndTemplate(Name);
        foreach (var (kind, body) in new[] { (Kind.Component, earlier.Component), (Kind.Template, earlier.Template) })
        {
            var id = new Id(kind, Name);
            if (await validators.PutAsync(id.Path, body) is null) content.Stored[id] = new(id, body);
        }

        var (planError, changes) = await validators.PlanAsync(
            content, FileOf(Kind.Component, component), FileOf(Kind.Template, template));
        if (changes is not null) nodeError ??= await validators.DeployAsync(changes);

        await validators.DeleteAsync(Kind.Template, Kind.Component);
        Record("templates", new JsonArray(component.DeepClone(), template.DeepClone()), planError, nodeError);
    }

    private void Record(string kind, JsonNode sample, string? planError, string? nodeError)
    {
        var (generated, refused) = _counts.GetValueOrDefault(kind);
        _counts[kind] = (generated + 1, nodeError is null ? refused : refused + 1);
        if ((planError is null) == (nodeError is null)) return;

        var difference = $"{kind} {sample.ToJsonString()}: Plan: {planError ?? "accepts"}; the node: {nodeError ?? "accepts"}";
        Differences.Add(difference.ReplaceLineEndings(" "));
    }
}
