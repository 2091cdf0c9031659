using Quorum.Features.Provisioning;
using Quorum.Infra;
using Quorum.Provisioning;

namespace Infra.Tests.Provider;

[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "80")]
public sealed class ZoneProviderTests
{
    [Fact]
    public async Task Zone_ExchangedByTheRealProvider_NeedsNothingOfTheFormerOneDeleted()
    {
        var before = Configs.Small with { Region = "us-east-1" };
        using var account = await MotoAccount.StartAsync(before);
        await account.ApplyAsync(before);
        var blocks = Blocks(account, "private-a", "private-b", "private-c");

        var declared = before with { ZoneLetters = ["a", "b", "d"], FallbackInstanceTypes = ["m6a.large"] };
        var joining = await KeptAsync(declared, before, new());
        var steps = await account.ApplyAsync(joining);
        var drained = await KeptAsync(declared, joining, new() { Slots = ["es-c1"], Settled = true });
        steps.AddRange(await account.ApplyAsync(drained));

        Assert.All(steps, step => Assert.True(step.Action is "create" or "update", $"{step}"));
        Assert.Equal(blocks, Blocks(account, "private-a", "private-b", "private-c"));
        Assert.Equal(["10.42.240.0/21"], Blocks(account, "private-d"));
        Assert.Equal(0, (int)account.Applied("es-c1-group")["desired_capacity"]!);

        // Moto forgets a group's instance types in an update that names only its size. AWS keeps them.
        await account.ApplyAsync(drained);
        Assert.All(await account.PlanAsync(await KeptAsync(declared, drained, new())), step => Assert.Fail($"{step}"));

        var deleting = await account.PlanAsync(await KeptAsync(declared, drained, new() { Allow = ["es-c1-data"] }));
        TestContext.Current.TestOutputHelper!.WriteLine(string.Join('\n', deleting));
        Assert.Contains(deleting, step => step is { Action: "delete", Name: "private-c" });

        // The provider takes no subnet from a network load balancer. zone-lost.md warns of this.
        Assert.Equal(["balancer", "balancer-listener"], deleting.Where(step => step.Action == "replace").Select(step => step.Name).Order());
    }

    private static string[] Blocks(MotoAccount account, params string[] subnets) =>
        [.. subnets.Select(subnet => $"{account.Applied(subnet)["cidr_block"]}")];

    private static async Task<InfraConfig> KeptAsync(InfraConfig declared, InfraConfig applied, Released released) =>
        SlotKeeping.Keep(declared, StackSlots.Of(await applied.GraphAsync())!, released);
}
