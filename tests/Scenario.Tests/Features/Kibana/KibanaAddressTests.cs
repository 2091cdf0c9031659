using System.Text.RegularExpressions;
using Amazon.ECS;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Kibana;
using Quorum.Scenarios.Operations.Roll;

namespace Quorum.Scenarios.Features.Kibana;

/// <summary>Tests Kibana behind a load balancer. Commands run with the workflows' IAM roles unless they need an administrator.</summary>
public sealed class KibanaAddressTests(ITestOutputHelper output) : LabScenario
{
    public const string ManagedBalancerOptions = "kibanaHost=kibana.example.com;kibanaCidrs=10.8.0.0/16;"
        + "kibanaCertificate=arn:aws:acm:eu-central-1:000000000000:certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

    private const string TeamBalancerOptions = $"kibanaHost=kibana.example.com;kibanaTargetGroup={ExternalBalancer.GroupArn}";
    private const string GitHubOption = "gitHubRepository=octo-org@1234/octo-repo@5678", Service = "service:kibana";

    private static readonly Dictionary<string, (string Options, string[] Groups)> Addresses = new()
    {
        ["none"] = ("", []),
        ["ours"] = (ManagedBalancerOptions, ["quorum-test-kibana"]),
        ["team's"] = (TeamBalancerOptions, [ExternalBalancer.Name]),
    };

    /// <summary>CI runs two of the twelve address changes for each commit.</summary>
    public static IEnumerable<TheoryDataRow<string, string, bool>> AddressChanges =>
        AllAddressChanges.Select((change, row) => change.WithTrait(Tier.Name, Tier.EveryNth(Tier.Ci, row, period: 6)));

    private static IEnumerable<TheoryDataRow<string, string, bool>> AllAddressChanges =>
        from upgrades in (bool[])[false, true]
        from before in Addresses.Keys
        from after in Addresses.Keys
        where before != after
        select new TheoryDataRow<string, string, bool>(before, after, upgrades);

    internal override Shape Shape =>
        Shape.Deployed.With(("Kibana", "true"), ("InfraOptions", GitHubOption), ("ElasticsearchVersion", "8.16.4"));

    [Theory]
    [MemberData(nameof(AddressChanges))]
    public async Task Address_FromAnyToAny_LeadsToOneVersionAndRestartsNoNode(string before, string after, bool upgrades)
    {
        new ExternalBalancer(Lab).Create();
        var nodes = await NodeTasksAsync();
        if (before != "none") await ChangeAddressAsync("none", before);
        if (upgrades) Lab.Copy.Configure(("ElasticsearchVersion", "8.17.2"));

        var deployed = await ChangeAddressAsync(before, after);

        if (!upgrades) Assert.Equal(nodes, await NodeTasksAsync());
        Assert.Equal(Addresses[after].Groups, await JoinedTargetGroupsAsync());
        Assert.Equal(after != "none", deployed.Contains("Kibana is at https://kibana.example.com"));
        if (after != "none") Assert.Contains("<h2>Discover</h2>", await LogInAsync(Lab, deployed));
        await RequireOneVersionAtATimeAsync(upgrades ? 2 : 1);
        Assert.Empty((await Lab.PlanAsync()).Effects);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Balancer_OfOurs_IsPricedChangedAndDestroyed()
    {
        SetOptions(ManagedBalancerOptions);
        Assert.Matches(@"load balancer of Kibana.*16\.4", await MustAsync("nightly", "Plan"));
        await ChangeAddressAsync("none", "ours");
        var tasks = await Lab.TasksAsync();

        SetOptions(ManagedBalancerOptions.Replace("10.8.", "10.9.").Replace("4e5f", "ffff"));
        await MustAsync("deploy", "Deploy");

        Assert.Equal(tasks, await Lab.TasksAsync());
        Assert.Contains("at https://kibana.example.com", await MustAsync("nightly", "Status"));
        await Lab.MustAsync($"Destroy --confirm {Lab.ClusterName}");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task TeamsGroup_ThatCannotWork_IsRefusedWithAllItsFlaws()
    {
        var tasks = await Lab.TasksAsync();
        SetOptions(TeamBalancerOptions);
        Assert.Contains("tools: it does not exist", await FailsAsync("deploy", "Deploy"));

        new ExternalBalancer(Lab).CreateIncompatibleGroup();

        Assert.Matches("be ip but .*be HTTP but .*vpc-other.*no load balancer.*returns a redirect", await FailsAsync("deploy", "Deploy"));
        Assert.Equal(tasks, await Lab.TasksAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task TeamsBalancer_ThatCannotReachKibana_FailsUntilItHasTheAdvisedGroup()
    {
        new ExternalBalancer(Lab).Create("sg-of-the-team");
        SetOptions(TeamBalancerOptions);
        var advisedSecurityGroup = Regex.Match(await FailsAsync("deploy", "Deploy"), @"(?<=the security group )[^\s,]+").Value;

        new ExternalBalancer(Lab).Create(advisedSecurityGroup);
        await MustAsync("deploy", "Deploy");

        new ExternalBalancer(Lab).Create("sg-of-the-team");
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(6));
        Assert.Contains(
            "tools reports Kibana's task as unhealthy (Request timed out)", await FailsAsync("nightly", "Smoke --write-probe false"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Groups_ChangedByHand_OursComesBackAndTheirsStays()
    {
        new ExternalBalancer(Lab).Create();
        await ChangeAddressAsync("none", "ours");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        await aws.Ecs.UpdateServiceAsync(new()
        {
            Cluster = Lab.ClusterName,
            Service = "kibana",
            LoadBalancers = [new() { TargetGroupArn = ExternalBalancer.GroupArn, ContainerName = "kibana", ContainerPort = 5601 }],
        });
        await Lab.AdvanceTimeAsync(TimeSpan.FromMinutes(1));
        var smoke = await FailsAsync("nightly", "Smoke --write-probe false");
        Assert.Contains("Kibana's task is not registered in the target group quorum-test-kibana", smoke);

        await MustAsync("deploy", "Deploy");
        Assert.Equal([ExternalBalancer.Name, "quorum-test-kibana"], await JoinedTargetGroupsAsync());

        await ChangeAddressAsync("ours", "none");
        Assert.Equal([ExternalBalancer.Name], await JoinedTargetGroupsAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    public async Task Balancer_WhileNoNewTaskCanStart_CanStillBeRemoved()
    {
        const string key = "/quorum/quorum-test/kibana/keystore/xpack.security.encryptionKey";
        await ChangeAddressAsync("none", "ours");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var store = new SecretStore(aws.Ssm, new());
        await store.WriteSecretAsync(key, "too-short-a-key", overwrite: true, default);
        await FailsAsync("deploy", "Deploy");

        await store.DeleteAsync(key, default);
        SetOptions("");
        await Lab.MustAsync("Deploy");

        Assert.Empty(await JoinedTargetGroupsAsync());
    }

    /// <summary>Logs in at the address that a deployment has printed.</summary>
    internal static async Task<string> LogInAsync(Lab lab, string printed)
    {
        var login = (await lab.LoginAsync(ClusterUse.Admin))!;
        using var http = new HttpClient(HttpTransport.CreateHandler(new SocketsHttpHandler { UseProxy = false }))
        {
            Timeout = Timeout.InfiniteTimeSpan,
        };
        using var form = new FormUrlEncodedContent([new("username", login.User), new("password", login.Password)]);
        using var answer = await http.PostAsync(Regex.Match(printed, @"(?<=so open )\S+").Value, form, lab.Cancellation);
        return await answer.Content.ReadAsStringAsync();
    }

    private void SetOptions(string options) => Lab.Copy.Configure(("InfraOptions", $"{GitHubOption};{options}"));

    /// <summary>
    /// Changes Kibana's address. Adding or removing Quorum's load balancer changes the deploy role's permissions, which requires an
    /// administrator.
    /// </summary>
    private async Task<string> ChangeAddressAsync(string before, string after)
    {
        SetOptions(Addresses[after].Options);
        Assert.NotNull((await Lab.PlanAsync()).Facts.Kibana);
        if (before == "ours" || after == "ours")
        {
            Assert.Contains("./build.sh ProvisionInfra", await FailsAsync("deploy", "Deploy"));
            await Lab.MustAsync("ProvisionInfra");
        }

        return await MustAsync("deploy", "Deploy");
    }

    private Task<string> MustAsync(string role, string command) => RunAsync(role, command, succeeds: true);

    private Task<string> FailsAsync(string role, string command) => RunAsync(role, command, succeeds: false);

    private async Task<string> RunAsync(string role, string command, bool succeeds)
    {
        var run = await Lab.RunAsAsync(role, command);
        output.WriteLine(run.Output);
        Assert.Equal(succeeds, run.Succeeded);
        return run.Output;
    }

    private async Task<List<string>> NodeTasksAsync() =>
        [.. (await Lab.TasksAsync()).Where(task => !task.StartsWith(Service, StringComparison.Ordinal))];

    private async Task<IEnumerable<string>> JoinedTargetGroupsAsync()
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var state = await KibanaState.ReadAsync(new(aws.Ecs, Lab.ClusterName), default);
        return state.Balancers.Select(each => TargetGroupReader.NameOf(each.TargetGroupArn));
    }

    private async Task RequireOneVersionAtATimeAsync(int versions)
    {
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        var ecs = new EcsClusterReader(aws.Ecs, Lab.ClusterName);
        var tasks = await ecs.TasksAsync([DesiredStatus.RUNNING, DesiredStatus.STOPPED], default);
        var lifetimes = new List<(string Version, DateTime? From, DateTime Until)>();
        foreach (var task in tasks.Where(task => task.Group == Service))
        {
            var revision = await ecs.DefinitionAsync(task.TaskDefinitionArn, default);
            lifetimes.Add((KibanaTask.Of(revision!).Version, task.CreatedAt, task.StoppedAt ?? DateTime.MaxValue));
        }

        Assert.Equal(versions, lifetimes.DistinctBy(lifetime => lifetime.Version).Count());
        Assert.All(lifetimes, one => Assert.DoesNotContain(
            lifetimes, other => other.Version != one.Version && other.From < one.Until && one.From < other.Until));
    }
}
