using Infra.Tests.Policies;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Infra.Export;
using Quorum.LocalCloud.Iam;

namespace Infra.Tests.Provider;

/// <summary>Records the real provider's calls, and checks with the IAM simulator that the deploy role may make them.</summary>
[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "150")]
public sealed class ProviderPermissionsTests
{
    private static readonly InfraConfig FullConfig = Configs.Full with { SlotsPerZone = 1, DedicatedMasters = false, Kibana = true };

    /// <summary>
    /// The starting configuration. It has no endpoint service, because every change to the load balancer would then need an administrator.
    /// </summary>
    private static readonly InfraConfig InitialConfig = FullConfig with { EndpointPrincipals = [], ClientCidrs = [], BastionSshCidr = "" };

    private readonly List<string> _refusedPermissions = [];
    private readonly SortedSet<string> _checkedActions = [];
    private List<string> _policies = [];

    [Fact]
    public async Task Calls_OfARefreshAndOfEachChangeThatNeedsNoAdministrator_AreAllowedToTheDeployRole()
    {
        using var account = await MotoAccount.StartAsync(FullConfig);
        await account.ApplyAsync(FullConfig);

        // Use the applied policies, because they contain the resource ids that moto assigned.
        _policies = [.. RolePolicies.Of["deploy"].Append("policy-deploy-kibana").Select(name => $"{account.AttributesOf(name)["policy"]}")];
        Assert.Contains(account.TakePermissions(), permission => permission.Action == "iam:CreateRole" && !Allows(permission));

        await account.PlanAsync(FullConfig);
        CheckPermissions(account, "a refresh");
        await account.ApplyAsync(InitialConfig, refresh: false);
        account.TakePermissions();

        await ChangeAsync(account, "a growth", InitialConfig with { SlotsPerZone = 2 });
        await ChangeAsync(account, "a shrinking", InitialConfig);

        // An apply takes minutes, so many options change at once. Boolean options come last, because they remove resources.
        var options = InfraConfigKeys.All
            .Where(key => key.Name != "slotsPerZone")
            .ToLookup(key => bool.TryParse(key.Get(InitialConfig), out _));
        var withValues = await ChangeAllAsync(account, InitialConfig, options[false]);
        await ChangeAllAsync(account, withValues, options[true]);
        await ChangeAsync(account, "the switches, back", withValues);

        Assert.True(_refusedPermissions is [], string.Join('\n', _refusedPermissions));
        Assert.Superset(
            new HashSet<string> { "ec2:CreateVolume", "ec2:DeleteVolume", "ec2:ModifyVolume", "ecs:UpdateCluster" },
            _checkedActions);
    }

    [Fact]
    public async Task Volume_RestoredFromAnEbsSnapshotAndAdopted_IsNotReplaced()
    {
        using var account = await MotoAccount.StartAsync(Configs.Small);
        await account.ApplyAsync(Configs.Small);
        var originalVolume = account.AttributesOf("es-a1-data");
        var snapshot = await account.CallAsync("ec2", "create_snapshot", new { VolumeId = originalVolume["id"] });
        var tags = originalVolume["tags"]!.AsObject().Select(tag => new { tag.Key, tag.Value });
        var restored = await account.CallAsync("ec2", "create_volume", new
        {
            SnapshotId = snapshot["SnapshotId"],
            AvailabilityZone = originalVolume["availability_zone"],
            VolumeType = "gp2",
            TagSpecifications = new[] { new { ResourceType = "volume", Tags = tags } },
        });

        await account.AdoptAsync("aws_ebs_volume.es-a1-data", $"{restored["VolumeId"]}");

        Assert.Equal(["update es-a1-data"], (await account.PlanAsync(Configs.Small)).Select(step => $"{step.Action} {step.Name}"));
    }

    /// <returns>Null if the option affects no resource that moto supports, or if the change needs an administrator or --allow.</returns>
    private static async Task<InfraConfig?> ChangedByTheDeployRoleAsync(InfraConfig config, InfraConfigKey key)
    {
        var changed = config.WithAnotherValue(key);
        if (changed is null || changed.Validate().Any()) return null;

        var before = await config.GraphAsync();
        var after = ResourceGraph.Parse(await GraphExport.ExportAsync(changed, "dev"));
        var steps = StackPlan.Between(before, after).Steps;
        var needsAdministrator = DriftGuard.ByHand(steps).Count > 0 || DriftGuard.Check(steps, allowed: []).Count > 0;
        return needsAdministrator || !steps.Any(step => TofuFile.IsSupported(after.ByUrn(step.Urn) ?? before.ByUrn(step.Urn)!))
            ? null
            : changed;
    }

    private async Task<InfraConfig> ChangeAllAsync(MotoAccount account, InfraConfig config, IEnumerable<InfraConfigKey> keys)
    {
        var names = new List<string>();
        foreach (var key in keys)
        {
            if (await ChangedByTheDeployRoleAsync(config, key) is not { } changed) continue;

            config = changed;
            names.Add(key.Name);
        }

        await ChangeAsync(account, string.Join(", ", names), config);
        return config;
    }

    private async Task ChangeAsync(MotoAccount account, string change, InfraConfig config)
    {
        await account.ApplyAsync(config, refresh: false);
        CheckPermissions(account, change);
    }

    private void CheckPermissions(MotoAccount account, string change)
    {
        var permissions = account.TakePermissions();
        Assert.NotEmpty(permissions);

        _checkedActions.UnionWith(permissions.Select(permission => permission.Action));
        var refused = permissions.Where(permission => !Allows(permission))
            .Select(permission => $"{permission.Action} on {permission.Resource}")
            .ToList();
        _refusedPermissions.AddRange(refused);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"{change}: {permissions.Count} permissions; refused: [{string.Join(", ", refused)}]");
    }

    private bool Allows(NeededPermission permission) =>
        PolicyEvaluator.Evaluate(_policies, permission.Action, permission.Resource, permission.Context) == Ruling.Allowed;
}
