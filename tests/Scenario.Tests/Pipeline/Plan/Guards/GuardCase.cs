using Infra.Tests.Automation;
using Quorum.Base.Clients.Aws;
using Quorum.Infra;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Features.History;
using Quorum.Scenarios.Features.Retentions;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

/// <summary>A situation that one row of <c>AllGuards</c> must refuse.</summary>
/// <param name="ReasonPattern">A pattern that the refusal matches.</param>
internal sealed record GuardCase(string Guard, string ReasonPattern, Func<Lab, Task> SetUp)
{
    private const string ParameterPath = $"/quorum/{Lab.ClusterName}";
    private const string Volumes = "es-a1-data+es-b1-data+es-c1-data";

    private static readonly Shape WithKibana = Shape.Deployed.With(("Kibana", "true"));

    public static IReadOnlyList<GuardCase> All { get; } =
    [
        FromEdit("account", "but DeployAccount is 111111111111", lab => lab.Set("DeployAccount", "111111111111")).InAwsAccount(),
        new("history", "disable user ada", CheckOutOlderCommitAsync),
        new("programs", "--allow login-shop", RemoveAProgramAsync) { PlanOnlyWarns = true },
        FromEdit("version", "downgrade", lab => lab.Set("ElasticsearchVersion", "8.17.1")),
        FromEdit("node-retention", "would change a retention", lab => lab.SetNodeSetting($"{NodeRetentionTests.Max}: 30d")),
        FromEdit("base-image", "has no digest", lab => lab.Set("ElasticsearchVersion", "8.17.3")).InAwsAccount(),
        FromEdit("kibana-image", "kibana.yml", BreakKibanasImage),
        FromEdit("commented-secrets", "the comment with bootstrap.password", CommentOutAPassword),
        new("rollback", "still contains the rolled-back changes", RollBackAsync),
        FromEdit("release", "deployed with Quorum 99.0.0", RecordANewerRelease),
        new("other-work", "Destroy .* is not finished", InterruptDestroyAsync),
        FromEdit("own-stack", "belongs to the cluster quorum-staging", _ => { }).InAwsAccount(Recorded.Text(9, "state")),
        FromEdit("image-scan", "CVE-1 gives no reason", AcceptAFindingWithoutAReason),
        new("lost-secrets", "a new key cannot decrypt", lab => DeleteAsync(lab, $"{ParameterPath}/kibana/saved-objects-key"))
        {
            Shape = WithKibana,
        },
        FromEdit("stack-update", "A volume cannot shrink", lab => lab.Set("VolumeSize", "10")),
        FromEdit("tls", "was formed with TLS", lab => lab.Set("ClusterSecurity", "off")),
        FromEdit("https-certificate", "/missing", lab => lab.SetInfraOption("httpsCertificate", $"{ParameterPath}/missing")),
        FromFailureScenario("certificates", "the nodes' certificates expired on", "certificates"),
        new("task-conditions", "secrets: .*/elsewhere/token", ReferToAForeignSecretAsync),
        FromFailureScenario("own-data", "the quorum is permanently lost", "quorum-lost"),
        FromFailureScenario("security-index", "the security index is lost", "security-away"),
        new("kibana", "must use dots, not slashes", lab => PutAsync(lab, $"{ParameterPath}/kibana/keystore/a/b"))
        {
            Shape = WithKibana,
        },
        new("definitions", "choose another priority", DeclareAClashingTemplateAsync),
        new("retention", "ilm-keep-[0-9a-f]{6}: .*90d → 7d", ShortenARetentionAsync) { PlanOnlyWarns = true },
        new("upgrade-data", "data is not compatible with Elasticsearch 9", UpgradeWithAnOldIndexAsync)
        {
            Shape = Shape.Deployed.With(("ElasticsearchVersion", Lab.DefaultVersion)),
        },
        new("roll", "zero-replicas", lab => lab.FillAsync("notes", 1, replicas: 0)),
    ];

    public Shape Shape { get; init; } = Shape.Deployed;

    /// <summary>True if the deployment only needs a consent, which no pull request can give.</summary>
    public bool PlanOnlyWarns { get; init; }

    /// <summary>True if the guard runs only with <c>Cloud = aws</c>. Such a case begins without a cluster.</summary>
    public bool NeedsAwsAccount { get; private init; }

    public string? PulumiState { get; private init; }

    private GuardCase InAwsAccount(string? state = null) => this with { NeedsAwsAccount = true, PulumiState = state };

    private static GuardCase FromEdit(string guard, string reason, Action<Lab> edit) => new(guard, reason, lab =>
    {
        edit(lab);
        return Task.CompletedTask;
    });

    private static async Task ShortenARetentionAsync(Lab lab)
    {
        await lab.SendAsync("PUT", "/_ilm/policy/keep", Ilm.Policy(Ilm.DeletePhase("90d")));
        await lab.SendAsync("PUT", "/orders", """{"settings":{"index.lifecycle.name":"keep"}}""");
        lab.Copy.Write("cluster/ilm/keep.json", Ilm.Policy(Ilm.DeletePhase("7d")));
    }

    private static GuardCase FromFailureScenario(string guard, string reason, string name)
    {
        var scenario = FailureScenario.All.Single(each => each.Name == name);
        return new(guard, reason, scenario.SetUp) { Shape = scenario.Shape };
    }

    private static async Task CheckOutOlderCommitAsync(Lab lab)
    {
        var older = lab.Commit("Begin");
        new SimulatedTeam(lab).AddUser("ada");
        lab.Commit("Add a user");
        await lab.MustAsync("RollService");
        lab.SwitchTo(older);
    }

    private static async Task RemoveAProgramAsync(Lab lab)
    {
        lab.Copy.Write("cluster/users.yml", "shop: {application: true}");
        await lab.MustAsync("RollService");
        lab.Copy.Write("cluster/users.yml", "{}");
    }

    private static void BreakKibanasImage(Lab lab)
    {
        lab.Set("Kibana", "true");
        lab.Copy.Write("images/kibana/kibana.yml", "server.name: [");
    }

    private static void CommentOutAPassword(Lab lab) => File.AppendAllText(
        lab.PathOf("images/elasticsearch/config/elasticsearch.yml"), "# bootstrap.password: hunter2\nthread_pool.write.queue_size: 777\n");

    private static async Task RollBackAsync(Lab lab)
    {
        lab.ConfigureRecovery("70mb");
        await lab.MustAsync("RollService");
        await lab.MustAsync("Rollback");
    }

    private static void RecordANewerRelease(Lab lab) =>
        new SimulatedTeam(lab).RewriteRecord(text => text.Replace(QuorumRelease.Current, "99.0.0"));

    private static Task InterruptDestroyAsync(Lab lab) =>
        lab.WhileRefusingAsync("es-a1-data", () => lab.RunAsync($"Destroy --confirm {Lab.ClusterName} --delete-data {Volumes}"));

    private static void AcceptAFindingWithoutAReason(Lab lab) =>
        lab.Copy.Write("images/elasticsearch/scan-exceptions.json", """[{"name": "CVE-1", "until": "2030-01-01", "reason": ""}]""");

    private static async Task ReferToAForeignSecretAsync(Lab lab)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var cluster = lab.Settings.EcsClusterName;
        var service = (await aws.Ecs.DescribeServicesAsync(new() { Cluster = cluster, Services = ["es-a1"] })).Services[0];
        var running = (await aws.Ecs.DescribeTaskDefinitionAsync(new() { TaskDefinition = service.TaskDefinition })).TaskDefinition;
        running.ContainerDefinitions[0].Secrets.Add(new() { Name = "TOKEN", ValueFrom = "/elsewhere/token" });
        var edited = await aws.Ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = running.Family,
            NetworkMode = running.NetworkMode,
            ExecutionRoleArn = running.ExecutionRoleArn,
            Volumes = running.Volumes,
            ContainerDefinitions = running.ContainerDefinitions,
        });
        var revision = edited.TaskDefinition.TaskDefinitionArn;
        await aws.Ecs.UpdateServiceAsync(new() { Cluster = cluster, Service = "es-a1", TaskDefinition = revision });
    }

    private static async Task DeclareAClashingTemplateAsync(Lab lab)
    {
        const string template = """{"index_patterns":["shop-*"],"priority":7}""";
        await lab.SendAsync("PUT", "/_index_template/theirs", template);
        lab.Copy.Write("cluster/index-templates/ours.json", template);
    }

    private static async Task UpgradeWithAnOldIndexAsync(Lab lab)
    {
        await lab.FillAsync("old", 1, replicas: 1);
        var model = lab.World.Get<SimulatedNodes>().Model;
        lab.World.Do(() => model.Cluster!.Indices.Single(index => index.Name == "old").Settings["index.version.created"] = "7170099");
        lab.Set("ElasticsearchVersion", "9.5.7");
    }

    private static async Task DeleteAsync(Lab lab, string parameter)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        await aws.Ssm.DeleteParameterAsync(new() { Name = parameter });
    }

    private static async Task PutAsync(Lab lab, string parameter)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        await aws.Ssm.PutParameterAsync(new() { Name = parameter, Value = "any", Type = "SecureString" });
    }
}
