using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Scenarios.Features.Logins;

namespace Quorum.Scenarios.Features.Status;

/// <summary>Quorum reports each upcoming expiry with a suggested command, and running that command clears the warning.</summary>
public sealed partial class UpcomingExpiryTests : LabScenario
{
    [Fact]
    public async Task Retirement_ScheduledByEc2_IsNamedAndOnlyThatInstanceIsReplaced()
    {
        var before = await InstancesAsync();
        await Lab.CallCloudAsync(HttpMethod.Put, $"retirements/{before["es-b1"]}/14");
        await Lab.CallCloudAsync(HttpMethod.Put, $"retirements/{before["es-c1"]}/14");
        await Lab.CallCloudAsync(HttpMethod.Delete, $"retirements/{before["es-c1"]}");

        var status = await Lab.MustAsync("Status");
        Assert.Matches(
            $@"due: the instance {before["es-b1"]} of es-b1 has a maintenance event on .*\n  → ./build.sh RefreshInstances",
            status.Output);
        Assert.Equal(["instance", "version"], (await ExpiryKindsAsync()).Order());
        Assert.Contains(
            $"warning: the instance {before["es-b1"]} of es-b1 has a maintenance event on", (await Lab.MustAsync("Plan")).Output);
        var dryRun = await Lab.MustAsync("RefreshInstances --dry-run");
        Assert.Contains($"es-b1: {before["es-b1"]} has instance-retirement scheduled", dryRun.Output);

        await Lab.MustAsync("RefreshInstances");

        Assert.Equal(["es-b1"], await ReplacedSinceAsync(before));
        Assert.Equal(["version"], await ExpiryKindsAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Slot_Selected_GetsOneNewInstanceEvenIfTheRunIsInterrupted()
    {
        const string command = "RefreshInstances --slot-to-refresh es-a1";
        var before = await InstancesAsync();
        Assert.Contains("expected one of es-a1, es-b1", (await Lab.RunAsync("RefreshInstances --slot-to-refresh a1")).Output);

        Assert.False((await Lab.RunAsync(command, interruptAt: "rejoined and recovered")).Succeeded);
        Assert.Equal(["es-a1"], await ReplacedSinceAsync(before));
        var instancesAfterInterrupt = await InstancesAsync();
        await Lab.MustAsync(command);
        Assert.Empty(await ReplacedSinceAsync(instancesAfterInterrupt));

        await Lab.MustAsync(command);
        Assert.Equal(["es-a1"], await ReplacedSinceAsync(instancesAfterInterrupt));
    }

    [Theory]
    [InlineData("amiId")]
    [InlineData("bastionAmiId")]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Bastion_AfterANewAmi_IsReplaced(string option)
    {
        const string ami = "ami-0fedcba9876543210";
        await Lab.MustAsync("Deploy --infra-options bastion=true");

        var options = $"--infra-options bastion=true;{option}={ami}";
        Assert.Matches("the bastion.*RefreshInstances", (await Lab.MustAsync($"Deploy {options}")).Output);
        Assert.Contains("replaced the bastion", (await Lab.MustAsync($"RefreshInstances {options}")).Output);

        var newBastion = await Lab.BastionAsync();
        Assert.Equal(ami, newBastion?.ImageId);

        await Lab.CallCloudAsync(HttpMethod.Put, $"retirements/{newBastion!.InstanceId}/14");
        await Lab.MustAsync($"RefreshInstances {options}");
        Assert.NotEqual(newBastion.InstanceId, (await Lab.BastionAsync())!.InstanceId);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task AlarmMail_Unsubscribed_IsNoticedUntilItIsSubscribedAgain()
    {
        const string options = "--infra-options alarmEmails=ann@example.org;gitHubRepository=octo@1/search@2";
        await Lab.MustAsync($"ProvisionInfra {options}");
        await OpenLastLinkAsync();
        await Lab.MustAsync($"TestAlarm {options}");
        Assert.DoesNotContain("ann@", await RunNightlyAsync());

        await OpenLastLinkAsync();

        Assert.Matches(@"\(ann@example.org is not subscribed\): run ./build.sh ProvisionInfra", await RunNightlyAsync());
        await Lab.MustAsync($"ProvisionInfra {options}");
        Assert.Contains("has not confirmed its subscription): open the link in the mail in the folder .nuke", await RunNightlyAsync());
        await OpenLastLinkAsync();
        Assert.DoesNotContain("alarm-mail", await ExpiryKindsAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task ApiKey_InvalidatedOrWithoutItsValue_IsReplacedOnlyAsThePlanSays()
    {
        using var logins = await LabLogins.CreateAsync(Lab);
        logins.Declare("users.yml", "shop: {application: true, api_key: true}");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("DELETE", "/_security/api_key", """{"name":"shop-a"}""");

        var plan = await Lab.MustAsync("Plan");

        Assert.Contains("Deploy would replace 1 API key\n", plan.Output);
        Assert.Contains("the API key of shop does not work (it was invalidated): Deploy replaces it; then restart", plan.Output);
        await Lab.MustAsync("Deploy");
        Assert.Contains("Deploy would change nothing", (await Lab.MustAsync("Plan")).Output);

        var key = await logins.KeyAsync("shop");
        logins.Declare("users.yml", "shop:\n  application: true\n  api_key:\n");
        Assert.Contains("api_key of the user shop has no value", (await Lab.RunAsync("Deploy")).Output);
        Assert.Equal(200, await logins.StatusAsync(key));
    }

    [GeneratedRegex(@"http://127\.0\.0\.1\S+")]
    private static partial Regex Link();

    private async Task<string> RunNightlyAsync()
    {
        var smoke = await Lab.RunAsAsync("nightly", "Smoke --write-probe false");
        Assert.True(smoke.Succeeded, smoke.Output);
        Assert.DoesNotContain("could not be checked", smoke.Output);
        return smoke.Output;
    }

    private async Task OpenLastLinkAsync()
    {
        var mails = RepositoryCopy.Read(Path.Combine(Lab.Settings.LocalFolder, "mail", "ann@example.org.txt"));
        using var browser = new HttpClient(HttpTransport.CreateHandler(new SocketsHttpHandler { UseProxy = false }));
        await browser.GetStringAsync(Link().Matches(mails)[^1].Value);
    }

    /// <summary>Returns the kinds of expiries that <c>Status --json</c> lists, except for certificates.</summary>
    private async Task<IEnumerable<string>> ExpiryKindsAsync()
    {
        await Lab.MustAsync("Status --json");
        var status = JsonNode.Parse(RepositoryCopy.Read(Path.Combine(Lab.Settings.ArtifactsFolder, "status.json")))!;
        var kinds = status["endings"]!.AsArray().Select(expiry => $"{expiry!["kind"]}");
        return kinds.Where(kind => kind is "instance" or "version" or "alarm-mail");
    }

    private async Task<IEnumerable<string>> ReplacedSinceAsync(Dictionary<string, string> before) =>
        (await InstancesAsync()).Except(before).Select(slot => slot.Key);

    private async Task<Dictionary<string, string>> InstancesAsync() => (await Lab.InstancesAsync("running"))
        .ToDictionary(instance => instance.Tags.Value(TaggedInstances.SlotTag)!, instance => instance.InstanceId);
}
