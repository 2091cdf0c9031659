using System.Net;
using Amazon.ECS;
using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Features.Kibana;
using Quorum.Foundation;
using Quorum.Scenarios.Base.Clients;
using Quorum.Scenarios.Operations.Restore;
using Quorum.Scenarios.Operations.Roll;
using Quorum.Scenarios.Pipeline;
using EcsTask = Amazon.ECS.Model.Task;

namespace Quorum.Scenarios.Features.Kibana;

/// <summary>Tests Kibana's lifecycle, with simulated nodes and a simulated Kibana.</summary>
[FromNothing]
public sealed class KibanaTests : LabScenario
{
    private const string SsmPath = "/quorum/quorum-test/kibana", Service = "service:kibana";

    [Fact]
    [NeedsProcess("the port of Kibana", Tier.Scheduled)]
    public async Task Kibana_SwitchedOnForARunningCluster_LetsReadersSeeTheirOwnIndicesAndGoesAgain()
    {
        Lab.Copy.Write("cluster/users.yml", "bob:\n  read: [other]\n");
        await Lab.MustAsync("Deploy");
        await Lab.PutAsync("/shop-books/_doc/1?refresh=true", """{"title":"<b>Emma</b>"}""");
        await Lab.PutAsync("/other/_doc/1?refresh=true", """{"title":"Ulysses"}""");
        await Lab.MustAsync("Reader --reader-name ann --reader-indices shop-*");
        await Lab.MustAsync("Application --application-name shop");
        var slots = await Lab.TasksAsync();
        Assert.Contains((await Lab.FailureOfAsync("Kibana --connect-as ann")).Next, line => line.Contains("\"Kibana\": true"));

        Lab.Copy.Configure(("Kibana", "true"));
        Assert.Equal("start 8.17.2 after the roll", (await Lab.PlanAsync()).Facts.Kibana);
        await Lab.MustAsync("Deploy");

        Assert.Equal(slots, (await Lab.TasksAsync()).Where(task => !task.StartsWith(Service, StringComparison.Ordinal)));
        var (ann, bob) = (await LogInAsync("ann"), await LogInAsync("bob"));
        Assert.Contains("is simulated", ann);
        Assert.Equal((true, false, false), (ann.Contains("Emma"), ann.Contains("Ulysses"), ann.Contains("<b>")));
        Assert.Equal((false, true), (bob.Contains("Emma"), bob.Contains("Ulysses")));
        Assert.Contains("may not use Discover", await LogInAsync("shop"));
        Assert.Equal("8.17.2, healthy", (await Lab.StatusAsync()).Kibana);
        Assert.All((await Lab.MustDeployAsync()).Outcomes, outcome => Assert.Equal(StageResult.Unchanged, outcome.Result));
        Assert.Empty((await Lab.PlanAsync()).Effects);

        await ChangeSecretsAsync();
        await Lab.UntilAlarmAsync("kibana", "OK");
        await Lab.MustAsync("Snapshot");
        await Lab.OnClusterAsync(async (_, cluster) =>
        {
            await cluster.Kibana!.AddTokenAsync(default);
            await cluster.Kibana!.RedeployAsync(Lab.SilentProgress, default);
            await cluster.Kibana!.Service.StopAsync(default);
            return true;
        });
        await Lab.UntilAlarmAsync("kibana", "ALARM");
        Assert.Contains("kibana: the service is stopped", (await Lab.FailureOfAsync("Smoke")).Summary);

        // The snapshot has a token that SSM no longer has.
        await Lab.RestoreAsync(["--restore-features", "kibana+security"]);
        Assert.Contains("Emma", await LogInAsync("ann"));

        Lab.Copy.Configure(("Kibana", "false"));
        await Lab.MustAsync("Deploy");
        Assert.Equal(slots, await Lab.TasksAsync());
        Assert.Null((await Lab.StatusAsync()).Kibana);
    }

    [Fact]
    [NeedsProcess("the port of Kibana", Tier.Scheduled)]
    public async Task Kibana_ThroughAnUpgradeARotationAndAFailure_KeepsElasticsOrderAndItsKeys()
    {
        using var requests = new SentRequests(Lab.Settings.LocalEndpoint);
        Lab.Copy.Configure(("Kibana", "true"));
        await Lab.MustAsync("Deploy --elasticsearch-version 8.16.4");
        var initialSecrets = await SecretsAsync();

        await UpgradeAsync();
        await RotateWhilePollingAsync();

        var currentSecrets = await SecretsAsync();
        Assert.Equal(4, currentSecrets.Count);
        Assert.Equal(3, currentSecrets.Intersect(initialSecrets).Count());
        Assert.All(currentSecrets.Except(initialSecrets), secret => Assert.StartsWith($"{SsmPath}/tokens/", secret.Key));
        Assert.Equal(
            [currentSecrets.Except(initialSecrets).Single().Key.Split('/')[^1]],
            await (await Lab.ClientAsync()).KibanaTokensAsync(default));
        string[] values = [.. initialSecrets.Values, .. currentSecrets.Values];
        Assert.Empty(Lab.FilesWith(values));
        Assert.DoesNotContain(requests.All, sent => sent.Service == "ecs" && values.Any(sent.Request.ToJsonString().Contains));
        await RequireDeployRoleAllowsCallsAsync();

        await CheckFailedDeploymentAsync();
        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
        Assert.IsType<Amazon.ECS.Model.ClusterNotFoundException>((await Assert.ThrowsAnyAsync<Exception>(TasksAsync)).InnerException);
        Assert.Equal(currentSecrets.Keys, (await SecretsAsync()).Keys);
        Assert.Empty(requests.All.SelectMany(sent => ApiModel.Of(sent.Service).Problems(sent.Operation, sent.Request)));
    }

    [Fact]
    [NeedsProcess("the tunnel")]
    public async Task Kibana_BehindTheBastion_NeedsTheTunnelForItsTokenAndItsPage()
    {
        var plugin = RealPlugin.Require();
        Lab.Copy.Configure(("Kibana", "true"), ("ClusterAccess", "ssm"), ("SessionPlugin", plugin));
        await Lab.MustAsync("Deploy");

        Assert.Contains("<h2>Discover</h2>", await LogInAsync("elastic"));
        await RequireDeployRoleAllowsCallsAsync();

        Lab.Copy.Configure(("SessionPlugin", "none"));
        Assert.StartsWith("Kibana needs a tunnel", (await Lab.FailureOfAsync("Kibana --connect-as elastic")).Summary);
        var refused = await Lab.FailureOfAsync("RotateSecrets");
        Assert.Contains("RunCommand would keep the token in its history", refused.Summary);
    }

    [Fact]
    [NeedsProcess("the tunnel, and the balancer's port", Tier.Scheduled)]
    public async Task Kibana_WithAnAddressFromItsFirstDay_RespondsThereAndThroughTheTunnel()
    {
        Lab.Copy.Configure(("Kibana", "true"), ("InfraOptions", $"loadBalancer=true;{KibanaAddressTests.ManagedBalancerOptions}"));
        Lab.Copy.Configure(("ClusterAccess", "ssm"), ("SessionPlugin", RealPlugin.Require()));

        var deployed = await Lab.MustAsync("Deploy");

        Assert.Contains("<h2>Discover</h2>", await KibanaAddressTests.LogInAsync(Lab, deployed.Output));
        Assert.Contains("<h2>Discover</h2>", await LogInAsync("elastic"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Kibana_AddedByTheDeployRole_WaitsForAnAdministratorAndThenDeploys()
    {
        Lab.SetInfraOption("gitHubRepository", "octo-org@1234/octo-repo@5678");
        await Lab.MustAsync("Deploy");
        Lab.Set("Kibana", "true");
        using var administrator = new StageContext(Lab.Settings, Lab.Clock);
        var role = await TunnelScenarioTests.AssumeDeployRoleAsync(administrator);
        var workflow = new RunHooks { Role = role };

        var refused = await Lab.FailureOfAsync(["BuildImage"], workflow);
        Assert.Contains(refused.Next, line => line.Contains("ProvisionInfra"));

        await Lab.MustAsync("ProvisionInfra");
        var rolled = await Lab.OutcomeOfAsync(["RollService", "--skip", "ProvisionInfra"], workflow);
        Assert.EndsWith("Kibana: 8.17.2 started", rolled.Summary);
    }

    /// <summary>Adds a team's own encryption key, changes that key, and then overwrites a key that Quorum generated.</summary>
    private async Task ChangeSecretsAsync()
    {
        const string teamKey = "keystore/xpack.encryptedSavedObjects.encryptionKey";
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var store = new SecretStore(aws.Ssm, new());
        foreach (var name in (string[])[teamKey, teamKey, "reporting-key"])
        {
            var before = await Lab.TasksAsync();
            await store.WriteSecretAsync($"{SsmPath}/{name}", $"{Guid.NewGuid()}", overwrite: true, default);
            Assert.Contains("the changed secrets", (await Lab.PlanAsync()).Facts.Kibana);

            await Lab.MustAsync("Deploy");

            Assert.StartsWith(Service, Assert.Single((await Lab.TasksAsync()).Except(before)));
        }

        var running = KibanaOnly(await TasksAsync())[^1].TaskDefinitionArn;
        var revision = await new EcsClusterReader(aws.Ecs, "quorum-test").DefinitionAsync(running, default);
        Assert.Contains(revision!.ContainerDefinitions[0].Secrets, secret => secret.ValueFrom.EndsWith(teamKey));

        var reservedParameter = $"{SsmPath}/keystore/elasticsearch.password";
        await store.WriteSecretAsync(reservedParameter, "not-for-a-team", overwrite: true, default);
        Assert.Contains(reservedParameter, (await Assert.ThrowsAsync<StageException>(() => Lab.PlanAsync())).Message);
        await store.DeleteAsync(reservedParameter, default);
    }

    private async Task UpgradeAsync()
    {
        Assert.Equal("after upgrading Elasticsearch, stop Kibana 8.16.4, then start Kibana 8.17.2", (await Lab.PlanAsync()).Facts.Kibana);

        var outcomes = await Lab.MustDeployAsync();

        var snapshots = await (await Lab.ClientAsync()).SnapshotContentsAsync("quorum", null, default);
        var snapshot = snapshots.Single(each => each.Snapshot.Contains("before-8.17.2", StringComparison.Ordinal));
        Assert.Contains(snapshot.FeatureStates, feature => feature is { FeatureName: "kibana", Indices: [".kibana_8.16.4_001"] });
        Assert.Contains(outcomes["RollService"].Facts, fact => fact.Value.Contains("with the feature state kibana"));
        var tasks = await TasksAsync();
        var (slots, kibana) =
            (tasks.Where(task => task.Group.StartsWith("service:es-", StringComparison.Ordinal)).ToList(), KibanaOnly(tasks));
        Assert.Equal(2, kibana.Count);
        DateTime?[] eventTimes =
        [
            DateTimeOffset.FromUnixTimeMilliseconds(snapshot.EndTimeInMillis).UtcDateTime,
            slots.Min(task => task.StoppingAt),
            slots.Max(task => task.StartedAt),
            kibana[0].StoppingAt,
            kibana[0].StoppedAt,
            kibana[1].CreatedAt,
        ];
        Assert.DoesNotContain(null, eventTimes);
        Assert.Equal(eventTimes.Order(), eventTimes);
    }

    /// <summary>Rotates the secrets while polling Kibana's status. The simulated Kibana queries the nodes for each response.</summary>
    private async Task RotateWhilePollingAsync()
    {
        var (before, answers) = (await TasksAsync(), new List<HttpStatusCode>());
        await OpenAsync(account: null, async http =>
        {
            var rotation = Lab.MustAsync("RotateSecrets");
            while (!rotation.IsCompleted)
            {
                using var answer = await http.GetAsync("/api/status");
                answers.Add(answer.StatusCode);
                await Lab.PauseAsync();
            }
            return await rotation;
        });

        Assert.Equal([HttpStatusCode.OK], answers.Distinct());
        var tasks = (await TasksAsync()).ExceptBy(before.Select(task => task.TaskArn), task => task.TaskArn).ToList();
        var startOrder = tasks.Select(task => task.Group.Split(':', '-')).Where(words => words[0] == "service").Select(words => words[1]);
        Assert.Equal("es es es kibana es es es es es es kibana", string.Join(' ', startOrder));
    }

    private async Task CheckFailedDeploymentAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await new SecretStore(aws.Ssm, new()).WriteSecretAsync($"{SsmPath}/session-key", "too-short-a-key", overwrite: true, default);
        Lab.Copy.Write("images/kibana/kibana.yml", "telemetry.optIn: false\n");
        Lab.ConfigureRecovery("60mb");
        var before = Lab.Revisions(await Lab.TasksAsync()).ToList();

        var failure = await Lab.FailureOfAsync("Deploy");

        Assert.Contains("the old task still serves", failure.Summary);
        Assert.Contains(failure.Next, line => line.Contains("Logs --logs-of kibana"));
        // Every slot runs its new revision, while Kibana still runs its previous revision.
        Assert.Contains("kibana", Assert.Single(Lab.Revisions(await Lab.TasksAsync()).Intersect(before)));
        var log = await Lab.OnClusterAsync((_, cluster) => cluster.LogsAsync("kibana", default));
        Assert.Contains(log, line => line.Text.Contains("QUORUM_SESSION_KEY must have", StringComparison.Ordinal));
    }

    private async Task RequireDeployRoleAllowsCallsAsync()
    {
        var policies = await DeployRoleTests.Policies.MakeAsync(
            DeployRoleTests.Policies.Config with { Kibana = true },
            "policy-deploy", "policy-provision-ec2", "policy-provision-named", "policy-provision-state", "policy-deploy-kibana");
        var calls = await DeployRoleTests.Run.RecordedAsync(Lab);
        Assert.Contains(calls, call => call.Context.ContainsKey("ecs:subnet"));
        Assert.DoesNotContain(calls, call => !policies.Allow(call) && call.Action != "ssm:TerminateSession");
    }

    private Task<string> LogInAsync(string account) => OpenAsync(account, async http =>
    {
        var login = File.ReadAllLines(Lab.PathOf($".nuke/temp/quorum-test-kibana-{account}.txt"));
        using var form = new FormUrlEncodedContent([new("username", login[0].Split(' ')[1]), new("password", login[1].Split(' ')[1])]);
        using var answer = await http.PostAsync("/", form);
        return await answer.Content.ReadAsStringAsync();
    });

    /// <summary>Runs the target <c>Kibana</c> while a browser uses its port.</summary>
    private async Task<T> OpenAsync<T>(string? account, Func<HttpClient, Task<T>> use)
    {
        string[] command = account is null ? ["Kibana"] : ["Kibana", "--connect-as", account];
        var result = await OpenPort.UseAsync(Lab, command, async port =>
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
            http.BaseAddress = new($"http://127.0.0.1:{port.Number}");
            return await use(http);
        });
        Assert.Empty(Directory.GetFiles(Lab.PathOf(".nuke/temp"), "*-kibana-*"));
        return result;
    }

    private static List<EcsTask> KibanaOnly(IEnumerable<EcsTask> tasks) => [.. tasks.Where(task => task.Group == Service)];

    private async Task<List<EcsTask>> TasksAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var tasks = await new EcsClusterReader(aws.Ecs, "quorum-test").TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], default);
        return [.. tasks.OrderBy(task => task.CreatedAt)];
    }

    private async Task<SortedDictionary<string, string>> SecretsAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var (store, found) = (new SecretStore(aws.Ssm, new()), new SortedDictionary<string, string>(StringComparer.Ordinal));
        foreach (var name in await store.NamesAsync(SsmPath, default)) found[name] = (await store.ReadAsync(name, default))!;
        return found;
    }
}
