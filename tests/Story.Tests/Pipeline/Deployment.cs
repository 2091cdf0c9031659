using Amazon.EC2.Model;
using Amazon.ECS;
using Quorum.Access;
using Quorum.Aws;
using Quorum.Commands.Recover;
using Quorum.Elasticsearch;
using Quorum.Foundation;
using Quorum.Secrets;
using Quorum.Settings;
using Quorum.Smoke;
using Task = System.Threading.Tasks.Task;

namespace Quorum.Pipeline.Tests;

/// <summary>A checkout with an embedded AWS of its own. The stages run in this process, as the build runs them in its own.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private const int Looks = 600;

    public Deployment(int slotsPerZone) => Copy.Configure(
        ("ClusterName", "quorum-test"), ("DeployRegion", "eu-central-1"), ("LocalPort", $"{Copy.Port}"), ("LocalRuntime", "simulated"),
        ("SlotsPerZone", $"{slotsPerZone}"), ("ElasticsearchVersion", "8.17.2"), ("SessionPlugin", "none"),
        ("BaseImage", "docker.elastic.co/elasticsearch/elasticsearch:8.17.2"));

    public static SynchronousProgress<StageProgress> Quiet { get; } = new(_ => { });

    public RepositoryCopy Copy { get; } = new();

    public QuorumSettings Settings => By([]);

    public string ConfigFile => Copy.At("images/elasticsearch/config/elasticsearch.yml");

    /// <summary>The last deployment's progress.</summary>
    public List<string> Said { get; } = [];

    /// <summary>The settings of a page's command: its parameters, and below them the profile's file.</summary>
    public QuorumSettings By(string[] arguments) =>
        SettingsReader.Read(Copy.Root, "local", name => Page.Given(arguments, name) ?? Copy.Parameter(name));

    /// <summary>
    /// A configuration that nobody had before. Tests that share a cluster set this one line, which may stand there only once.
    /// </summary>
    public async Task ConfigureAsync(string recovery)
    {
        const string name = "indices.recovery.max_bytes_per_sec:";
        var lines = (await File.ReadAllTextAsync(ConfigFile)).Split('\n').Where(line => !line.StartsWith(name, StringComparison.Ordinal));
        await File.WriteAllTextAsync(ConfigFile, $"{string.Join('\n', lines).TrimEnd()}\n{name} {recovery}\n");
    }

    /// <returns>The configuration as it was; the present one keeps a node from starting.</returns>
    public async Task<string> BreakAsync()
    {
        var good = await File.ReadAllTextAsync(ConfigFile);
        await File.WriteAllTextAsync(ConfigFile, $"{good.TrimEnd()}\nno.such.setting: true\n");
        return good;
    }

    /// <summary>What Deploy does.</summary>
    public async Task<(IReadOnlyDictionary<string, StageOutcome> Outcomes, RolledCluster Rolled)> DeployAsync(
        QuorumSettings? settings = null)
    {
        Said.Clear();
        var progress = new SynchronousProgress<StageProgress>(step =>
        {
            lock (Said) Said.Add($"{step.Item}: {step.State}");
        });
        var outcomes = new Dictionary<string, StageOutcome>();
        var rolled = await CommandCalls.DeployAsync(
            settings ?? Settings, SystemClock.Instance, outcome => outcomes.Add(outcome.Stage, outcome), progress);
        return (outcomes, rolled);
    }

    /// <summary>Runs a stage on the cluster as it is, as a run of the build does that begins with it.</summary>
    public async Task<T> OnClusterAsync<T>(Func<StageContext, ProvisionedCluster, Task<T>> stage, QuorumSettings? settings = null)
    {
        using var context = new StageContext(settings ?? Settings, SystemClock.Instance);
        return await stage(context, await context.ReadClusterAsync(default));
    }

    public Task<StageRun<RolledCluster>> RollbackAsync(QuorumSettings? settings = null) =>
        OnClusterAsync((context, cluster) => new RollbackCommand(EcsAlone: false).RollOnAsync(context, cluster), settings);

    public Task<StageRun<SmokeResult>> SmokeAsync(QuorumSettings? settings = null) =>
        OnClusterAsync((context, cluster) => CommandCalls.SmokeAsync(context, cluster), settings);

    public Task<ClusterStatus> StatusAsync() => OnClusterAsync((_, cluster) => cluster.StatusAsync(default));

    public static SlotStatus Slot(ClusterStatus status, string name) =>
        status.Zones.SelectMany(zone => zone.Slots).Single(slot => slot.Name == name);

    /// <summary>Until the models have come round to it.</summary>
    public async Task<ClusterStatus> UntilAsync(Func<ClusterStatus, bool> holds)
    {
        for (var look = 1; ; look++)
        {
            var status = await StatusAsync();
            if (holds(status)) return status;
            Assert.True(look < Looks, $"{status}");
            await Task.Delay(200);
        }
    }

    /// <summary>Until an alarm of the cluster has a state.</summary>
    /// <param name="name">Without the cluster's, e.g. <c>es-a1/disk</c>.</param>
    public async Task UntilAlarmAsync(string name, string state)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client(Settings.Region);
        for (var look = 1; ; look++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{Settings.LocalEndpoint}/")
            {
                Content = new StringContent($$"""{"AlarmNamePrefix":"{{Settings.ClusterName}}/{{name}}","StateValue":"{{state}}"}"""),
            };
            request.Headers.Add("X-Amz-Target", "GraniteServiceVersion20100801.DescribeAlarms");
            using var answer = await http.SendAsync(request);
            var text = await answer.Content.ReadAsStringAsync();
            if (text.Contains(name, StringComparison.Ordinal)) return;
            Assert.True(answer.IsSuccessStatusCode && look < Looks, $"{name} is not {state}: {text}");
            await Task.Delay(200);
        }
    }

    public async Task StrikeAsync(string slot, string fault)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        using var answer = await http.PostAsync($"{Settings.LocalEndpoint}/_quorum/nodes/{slot}/{fault}", null);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <summary>Simulated nodes keep users and roles in an index from now on, which has no replica.</summary>
    public async Task MakeSecurityIndexAsync()
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        using var answer = await http.PutAsync($"{Settings.LocalEndpoint}/_quorum/security-index", null);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>The slot's ECS agent loses its connection.</summary>
    public async Task SilenceAgentAsync(string slot)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        using var answer = await http.DeleteAsync(new Uri($"{Settings.LocalEndpoint}/_quorum/agents/{slot}"));
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Whether AWS can start instances in these zones; their letters.</summary>
    public async Task OpenAsync(bool open, string zones)
    {
        using var http = new LocalAccessKey(Settings.LocalKeyFile).Client();
        foreach (var letter in zones)
        {
            var zone = new Uri($"{Settings.LocalEndpoint}/_quorum/zones/{Settings.Region}{letter}");
            using var answer = await http.SendAsync(new(open ? HttpMethod.Put : HttpMethod.Delete, zone));
            answer.EnsureSuccessStatusCode();
        }
    }

    public async Task TerminateAsync(IEnumerable<Instance> instances)
    {
        using var aws = new AwsClients(Settings);
        await aws.Ec2.TerminateInstancesAsync(new() { InstanceIds = [.. instances.Select(instance => instance.InstanceId)] });
    }

    /// <summary>Null while none runs.</summary>
    public async Task<Instance?> BastionAsync() => (await InstancesAsync("running", "quorum:role")).SingleOrDefault();

    /// <summary>The instance that the last command was sent to.</summary>
    public async Task<Instance> LastAskedAsync()
    {
        using var aws = new AwsClients(Settings);
        var last = (await aws.Ssm.ListCommandInvocationsAsync(new())).CommandInvocations.MaxBy(command => command.RequestedDateTime)!;
        var found = await aws.Ec2.DescribeInstancesAsync(new DescribeInstancesRequest { InstanceIds = [last.InstanceId] });
        return found.Reservations.Single().Instances.Single();
    }

    /// <summary>ARN of every running task with its revision: what a deployment that changes nothing must leave as it is.</summary>
    public async Task<IReadOnlyList<string>> TasksAsync()
    {
        using var aws = new AwsClients(Settings);
        var tasks = await new EcsClusterReader(aws.Ecs, Settings.EcsClusterName).TasksAsync([DesiredStatus.RUNNING], default);
        return
        [
            .. tasks.Where(task => task.LastStatus == "RUNNING")
                .Select(task => $"{task.Group} {task.TaskArn} {task.TaskDefinitionArn}").Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>After all instances were lost: waits for the groups to start others, and deploys.</summary>
    public async Task BringBackAsync()
    {
        for (var look = 1; (await InstancesAsync("running")).Count < Settings.ZoneCount * Settings.SlotsPerZone; look++)
        {
            Assert.True(look < Looks, "the slots have no instances");
            await Task.Delay(200);
        }
        await DeployAsync();
    }

    /// <summary>Tasks that ended within the hour.</summary>
    public async Task<IReadOnlyList<Amazon.ECS.Model.Task>> EndedAsync()
    {
        using var aws = new AwsClients(Settings);
        return await new EcsClusterReader(aws.Ecs, Settings.EcsClusterName).TasksAsync([DesiredStatus.STOPPED], default);
    }

    public static IEnumerable<string> Revisions(IEnumerable<string> tasks) =>
        tasks.Select(task => task[(task.LastIndexOf('/') + 1)..]).Order(StringComparer.Ordinal);

    /// <summary>As a person with all rights: the tests make indices of names that the deploy user may not.</summary>
    public async Task<ElasticsearchClient> ClientAsync()
    {
        var (nodes, way) = await WayInAsync();
        return new ElasticsearchClient(new HttpMessageInvoker(way), nodes);
    }

    /// <summary>The same person's own calls, to any node.</summary>
    public async Task<HttpClient> HttpAsync()
    {
        var (nodes, way) = await WayInAsync();
        return new HttpClient(way) { BaseAddress = nodes[0] };
    }

    /// <summary>An index in which each shard has a replica.</summary>
    public async Task CreateIndexAsync(string name, int shards = 1) =>
        await (await ClientAsync()).CreateIndexAsync(name, shards, replicas: 1, default);

    public async Task<int> StartedCopiesAsync(string index) =>
        (await (await ClientAsync()).ShardsAsync(default)).Count(copy => copy.Index == index && copy.State == ShardState.Started);

    private async Task<(IReadOnlyList<Uri> Nodes, HttpMessageHandler Way)> WayInAsync()
    {
        var nodes = (await InstancesAsync("running")).Select(instance => new Uri($"https://{instance.PrivateIpAddress}:9200")).ToList();
        var login = await LoginAsync(ClusterUse.Admin);
        return (nodes, DirectAccess.Create(login!.CaPem, login.Credentials, new Redaction()));
    }

    /// <summary>Instances in a state: those of slots, or those with another tag.</summary>
    public async Task<IReadOnlyList<Instance>> InstancesAsync(string state, string tag = "quorum:slot")
    {
        using var aws = new AwsClients(Settings);
        var found = await aws.Ec2.DescribeInstancesAsync(new DescribeInstancesRequest
        {
            Filters = [new Filter("tag-key", [tag]), new Filter("instance-state-name", [state])],
        });
        return [.. (found.Reservations ?? []).SelectMany(reservation => reservation.Instances)];
    }

    public async Task<ClusterLogin?> LoginAsync(ClusterUse use)
    {
        using var aws = new AwsClients(Settings);
        var names = new SecretNames(Settings.ParameterPath, Settings.ClusterName);
        return await new LoginReader(new SecretStore(aws.Ssm, new Redaction()), names).ReadAsync(use, default);
    }

    /// <summary>Files that this checkout's runs and its embedded AWS wrote and that hold any of the texts.</summary>
    public IReadOnlyList<string> FilesWith(IReadOnlyList<string> texts) =>
    [
        .. new[] { Settings.ArtifactsFolder, Copy.At(".nuke") }.Where(Directory.Exists)
            .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
            // Held by the embedded AWS and empty: nobody else may open it.
            .Where(file => Path.GetFileName(file) != "lock")
            .Where(file => RepositoryCopy.Read(file) is var content && texts.Any(content.Contains)),
    ];

    public ValueTask DisposeAsync() => Copy.DisposeAsync();
}
