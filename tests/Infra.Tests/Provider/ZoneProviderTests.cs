using Amazon.EC2;
using Amazon.Runtime;
using Quorum.Base.Stack.Balancer;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Config;

namespace Infra.Tests.Provider;

[Trait(Tier.Name, Tier.Scheduled)]
[Trait("Weight", "100")]
public sealed class ZoneProviderTests
{
    [Fact]
    public async Task Zone_ExchangedByTheRealProvider_IsDeletedOnlyLaterAndKeepsTheBalancer()
    {
        var before = Configs.Small with { Region = "us-east-1" };
        using var account = await MotoAccount.StartAsync(before);
        await account.ApplyAsync(before);
        var blocks = CidrBlocks(account, "private-a", "private-b", "private-c");

        var declared = before with { ZoneLetters = ["a", "b", "d"], FallbackInstanceTypes = ["m6a.large"] };
        var joining = await KeepSlotsAsync(declared, before, new());
        var steps = await account.ApplyAsync(joining);
        var expected = ExpectedContentsInNewZone(account);
        var drained = await KeepSlotsAsync(declared, joining, new() { Slots = ["es-c1"], Settled = true });
        steps.AddRange(await account.ApplyAsync(drained));

        Assert.All(steps, step => Assert.True(step.Action is "create" or "update", $"{step}"));
        Assert.Equal(blocks, CidrBlocks(account, "private-a", "private-b", "private-c"));
        Assert.Equal(["10.42.240.0/21"], CidrBlocks(account, "private-d"));
        Assert.Equal(0, (int)account.AttributesOf("es-c1-group")["desired_capacity"]!);

        Assert.All(await account.PlanAsync(await KeepSlotsAsync(declared, drained, new())), step => Assert.Fail($"{step}"));

        var final = await KeepSlotsAsync(declared with { FallbackInstanceTypes = [] }, drained, new() { Allow = ["es-c1-data"] });
        await DeletePreviousZoneAsync(account, final);

        Assert.All(await account.PlanAsync(final), step => Assert.Fail($"{step}"));
        string[] ignoredPatterns = [@"^missing: [\w-]+-(c|d1)\b", @"^left over: [\w-]+-(d|d1)\b", "/version = "];
        Assert.All(account.Contents.DifferencesFrom(expected, ignoredPatterns), difference => Assert.Fail(difference));
    }

    /// <summary>Repeats the steps of <see cref="PreviousSubnets"/>. The test cannot call that class, because it needs Pulumi.</summary>
    private static async Task DeletePreviousZoneAsync(MotoAccount account, InfraConfig final)
    {
        var subnet = $"{account.AttributesOf("private-c")["id"]}";
        var preview = await account.PlanAsync(WithKeptSlots(final.Kept with { BalancerSubnets = [subnet] }), refresh: false);
        Assert.Contains(preview, step => step is { Action: "delete", Name: "private-c" });

        // If this assertion fails, the provider can now remove a load balancer's subnet in place, and Quorum's workaround is obsolete.
        Assert.Contains(await account.PlanAsync(final, refresh: false), step => step is { Action: "replace", Name: "balancer" });

        var first = await account.ApplyAsync(WithKeptSlots(final.Kept with { FormerZone = new("c", HasNat: false) }), refresh: false);
        await RemoveFromBalancerAsync(account, subnet);
        var second = await account.ApplyAsync(final);

        Assert.DoesNotContain([.. preview, .. first, .. second], step => step.Action == "replace" || step.Name == "balancer");

        InfraConfig WithKeptSlots(KeptSlots kept) => final with { KeptSlots = kept.ToText() };
    }

    private static async Task RemoveFromBalancerAsync(MotoAccount account, string subnet)
    {
        var keys = new BasicAWSCredentials("moto", "moto");
        using var ec2 = new AmazonEC2Client(keys, new AmazonEC2Config { ServiceURL = account.Url });
        var client = new BalancerClient(
            account.SigningClient, service => Task.FromResult(account.SigningClient(service)), ec2, TestContext.Current.CancellationToken);

        var found = await client.FindAsync($"{account.AttributesOf("balancer")["name"]}");
        Assert.Equal("us-east-1c", found!.Zones[subnet]);
        await client.SetSubnetsAsync(found.Arn, found.Zones.Keys.Except([subnet]));
    }

    /// <summary>
    /// Returns the account's contents from before the zone was replaced, with references to the old zone rewritten to the new zone.
    /// </summary>
    private static AccountContents ExpectedContentsInNewZone(MotoAccount account)
    {
        var text = string.Join('\n', account.Contents.Lines).Replace("es-c1", "es-d1").Replace("us-east-1c", "us-east-1d");
        foreach (var kind in (string[])["private", "private-routes"])
            text = text.Replace($"{account.AttributesOf($"{kind}-c")["id"]}", $"{account.AttributesOf($"{kind}-d")["id"]}");

        return new(text.Split('\n'));
    }

    private static string[] CidrBlocks(MotoAccount account, params string[] subnets) =>
        [.. subnets.Select(subnet => $"{account.AttributesOf(subnet)["cidr_block"]}")];

    private static async Task<InfraConfig> KeepSlotsAsync(InfraConfig declared, InfraConfig applied, Released released) =>
        SlotKeeping.Keep(declared, StackSlots.Of(await applied.GraphAsync())!, released);
}
