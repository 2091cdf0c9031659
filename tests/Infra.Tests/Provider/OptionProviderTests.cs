using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Engines;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Provider;

/// <summary>
/// Switches infrastructure options on and off. An apply takes minutes, so many options change at once. The load balancers are switched in a
/// separate step, because deleting a load balancer would hide anything that its options left behind.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class OptionProviderTests
{
    private static readonly InfraConfig Minimal = Configs.Small with { LoadBalancer = false, Bastion = false, NatGateways = "one" };

    /// <summary>
    /// Attributes that are not expected to revert: a launch template keeps its AMI until another AMI is pinned, and version numbers only
    /// increase.
    /// </summary>
    private static readonly string[] IgnoredPatterns = ["-template/image_id = ", "/(latest_|default_)?version = "];

    private readonly SortedSet<string> _unlistedFields = new(StringComparer.Ordinal);

    [Fact]
    [Trait("Weight", "120")]
    public async Task Options_SwitchedOnAndOff_LeaveNothingBehindAndSendOnlyCheckedFields()
    {
        using var account = await MotoAccount.StartAsync(Minimal);
        var certificate = await account.CallAsync("acm", "request_certificate", new { DomainName = "kibana.example.com" });
        var withBalancers = WithBalancers($"{certificate["CertificateArn"]}");

        await ChangeAsync(account, Minimal);
        var beforeBalancers = await ChangeAsync(account, withBalancers);
        var beforeOptions = await ChangeAsync(account, WithOptions(withBalancers));
        using var autoScaling = account.SigningClient(ScalingActivities.Service);
        var groups = await new SlotGroups(autoScaling).ReadAsync(Minimal.ClusterName, TestContext.Current.CancellationToken);
        await ChangeAsync(account, withBalancers);
        var afterOptionsRemoved = await ChangeAsync(account, Minimal);
        var remainingSteps = await account.PlanAsync(Minimal);

        string[] problems =
        [
            .. afterOptionsRemoved.DifferencesFrom(beforeOptions, IgnoredPatterns),
            .. account.Contents.DifferencesFrom(beforeBalancers, IgnoredPatterns),
            .. remainingSteps.Select(step => $"still planned: {step}"),
            .. _unlistedFields.Select(field => $"not in provider-fields.txt: {field}"),
        ];
        Assert.True(problems is [], string.Join('\n', problems));

        // The load balancer still existed, but the data slots were detached from it.
        var targets = groups.Where(group => group.TargetGroups.Count > 0).Select(group => group.Slot);
        Assert.Equal(["es-front-a1", "es-front-b1", "es-front-c1"], targets.Order());
        Assert.DoesNotContain(groups, group => group.LaunchesSpot);
    }

    [Fact]
    [Trait("Weight", "6")]
    public async Task Options_ThatTouchGroupsBalancersOrZones_AreAllSwitched()
    {
        string[] watchedTypes = ["Group", "LaunchTemplate", "LoadBalancer", "Listener", "TargetGroup", "Subnet", "NatGateway"];
        var withBalancers = WithBalancers(Minimal.Arn("acm", "certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f"));
        Assert.Empty(WithOptions(withBalancers).Validate());

        var before = await withBalancers.GraphAsync();
        var untestedOptions = new List<string>();
        foreach (var key in InfraConfigKeys.All.Where(key => key.Get(Minimal) == key.Get(WithOptions(withBalancers))))
        {
            var changed = withBalancers.WithAnotherValue(key);
            if (changed is null || changed.Validate().Any()) continue;

            var steps = StackPlan.Between(before, await changed.GraphAsync()).Steps;
            if (steps.Any(step => watchedTypes.Contains(step.Type.Split(':')[^1]))) untestedOptions.Add(key.Name);
        }

        // Two options are exempt: a cluster cannot change iamPath, and ZoneProviderTests covers zoneLetters.
        Assert.Equal("iamPath zoneLetters", string.Join(' ', untestedOptions.Order()));
    }

    private static InfraConfig WithBalancers(string certificate) => Minimal with
    {
        LoadBalancer = true,
        Bastion = true,
        Kibana = true,
        KibanaHost = "kibana.example.com",
        KibanaCertificate = certificate,
        KibanaCidrs = ["10.8.0.0/16"],
    };

    private static InfraConfig WithOptions(InfraConfig withBalancers) => withBalancers with
    {
        InstanceType = "t3.large",
        FallbackInstanceTypes = ["t3a.large", "m6a.large"],
        SlotsPerZone = 2,
        DedicatedMasters = true,
        NodeGroups = """{"master":{},"data":{"LoadBalancer":false},"front":{"Roles":"ingest","PerZone":1}}""",
        MasterInstanceType = "m5.large",
        VolumeIops = 4000,
        VolumeThroughput = 250,
        AmiId = "ami-0123456789abcdef0",
        BootCommands = ["true"],
        BastionInstanceType = "t3.small",
        BastionAmiId = "ami-0123456789abcdef1",
        NatGateways = "zone",
        EndpointPrincipals = Configs.Full.EndpointPrincipals,
        KibanaTimeout = 300,
        Tags = new Dictionary<string, string> { ["Owner"] = "search" },
    };

    /// <returns>The account's contents before the change.</returns>
    private async Task<AccountContents> ChangeAsync(MotoAccount account, InfraConfig config)
    {
        await account.ApplyAsync(config);

        var graph = await config.GraphAsync();
        var sent = account.TakeFields();
        Assert.Contains(sent, field => field.Service == "autoscaling");
        _unlistedFields.UnionWith(sent.Where(field => !field.IsListed && !field.IsSetBy(graph)).Select(field => $"{field}"));
        return account.Contents;
    }
}
