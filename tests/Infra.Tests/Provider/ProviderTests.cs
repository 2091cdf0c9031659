namespace Infra.Tests.Provider;

[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "60")]
public sealed class ProviderTests
{
    [Fact]
    public async Task Graph_AppliedByTheRealProvider_IsSettledUntilTheAccountOrTheGraphChanges()
    {
        var config = Configs.Full with { SlotsPerZone = 1, DedicatedMasters = false, Kibana = true };
        using var account = await MotoAccount.StartAsync(config);

        var created = await account.ApplyAsync(config);

        var graph = await config.GraphAsync();
        Assert.Equal(graph.Resources.Count(TofuFile.IsSupported), created.Count);
        Assert.All(await account.PlanAsync(config), step => Assert.Fail($"{step}"));

        var tags = new[] { new { Key = "Name", Value = "by hand" } };
        await account.CallAsync("ec2", "create_tags", new { Resources = new[] { account.AttributesOf("sg-slots")["id"] }, Tags = tags });
        var steps = await account.PlanAsync(config with { BastionSshCidr = "198.51.100.0/24" });

        Assert.Equal(["update bastion-ssh", "update sg-slots"], steps.Select(step => $"{step.Action} {step.Name}").Order());
    }
}
