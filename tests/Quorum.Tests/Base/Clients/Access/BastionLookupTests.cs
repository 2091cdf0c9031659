using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Tag = Amazon.EC2.Model.Tag;

namespace Quorum.Tests.Base.Clients.Access;

/// <summary>A bastion in zone a, and a slot in each of the zones a and b.</summary>
public sealed class BastionLookupTests
{
    private readonly ManualClock _clock = new();
    private readonly HashSet<string> _online = ["i-bastion", "i-a1", "i-b1"];
    private readonly List<string> _said = [];
    private readonly BastionLookup _lookup;

    public BastionLookupTests() => _lookup = new(
        Scripted.Client<IAmazonEC2>(request =>
        {
            var tag = ((DescribeInstancesRequest)request).Filters[1].Name;
            Instance[] found = tag == "tag:quorum:role"
                ? [Machine("i-bastion", "a")]
                : [Machine("i-a1", "a", "es-a1"), Machine("i-b1", "b", "es-b1")];
            return new DescribeInstancesResponse { Reservations = [new() { Instances = [.. found] }] };
        }),
        Scripted.Client<IAmazonSimpleSystemsManagement>(request => new DescribeInstanceInformationResponse
        {
            InstanceInformationList =
            [
                .. ((DescribeInstanceInformationRequest)request).Filters[0].Values
                    .Select(id => new InstanceInformation
                    {
                        InstanceId = id, PingStatus = _online.Contains(id) ? PingStatus.Online : PingStatus.ConnectionLost,
                    }),
            ],
        }),
        "quorum-test",
        _clock);

    [Fact]
    public async Task Find_BastionOffline_TakesASlotAndLaterTheBastionAgain()
    {
        _online.Remove("i-bastion");
        Assert.Equal("i-a1", await _lookup.FindAsync(default));
        _online.Add("i-bastion");
        await _clock.Delay(TimeSpan.FromMinutes(1), default);
        Assert.Equal("i-bastion", await _lookup.FindAsync(default));
        _online.Clear();
        await _clock.Delay(TimeSpan.FromMinutes(1), default);
        Assert.Contains("has none", (await Assert.ThrowsAsync<HttpRequestException>(() => _lookup.FindAsync(default))).Message);
    }

    [Fact]
    public async Task Find_AmongMoreSlotsThanOneFilterTakes_AsksInParts()
    {
        var slots = Enumerable.Range(1, 120).Select(number => Machine($"i-{number}", "a", $"es-a{number}")).ToList();
        var ec2 = Scripted.Client<IAmazonEC2>(request => ((DescribeInstancesRequest)request).Filters[1].Name == "tag:quorum:role"
            ? new DescribeInstancesResponse()
            : new DescribeInstancesResponse { Reservations = [new() { Instances = slots }] });
        var ssm = Scripted.Client<IAmazonSimpleSystemsManagement>(request =>
        {
            var asked = ((DescribeInstanceInformationRequest)request).Filters[0].Values;
            Assert.InRange(asked.Count, 1, 100);
            var online = asked.Where(id => id == "i-120").Select(id => new InstanceInformation { InstanceId = id, PingStatus = "Online" });
            return new DescribeInstanceInformationResponse { InstanceInformationList = [.. online] };
        });

        Assert.Equal("i-120", await new BastionLookup(ec2, ssm, "quorum-test", _clock).FindAsync(default));
    }

    [Fact]
    public async Task FindBastion_ASlotStandsIn_SendsNothingToTheLoadBalancer()
    {
        Assert.Equal("i-bastion", await _lookup.FindBastionAsync(default));
        _lookup.IsSilent("i-bastion");
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => _lookup.FindBastionAsync(default));
        Assert.Equal(HttpRequestError.ConnectionError, refused.HttpRequestError);
        Assert.Equal("i-b1", await _lookup.FindAsync(default));
    }

    /// <summary>Systems Manager notices minutes later that a zone is lost.</summary>
    [Fact]
    public async Task Find_OnlineButSilent_TakesASlotInAnotherZoneForAWhile()
    {
        Assert.Equal("i-bastion", await _lookup.FindAsync(default));
        _lookup.IsSilent("i-bastion");
        Assert.Equal("i-b1", await _lookup.FindAsync(default));
        await _clock.Delay(BastionLookup.SilenceCounts, default);
        Assert.Equal("i-bastion", await _lookup.FindAsync(default));
    }

    [Fact]
    public async Task Await_FirstDeployment_WaitsForTheBastionItselfAndSaysSoOnce()
    {
        var progress = new SynchronousProgress<StageProgress>(step => _said.Add(step.State));
        _online.Remove("i-bastion");
        await _lookup.AwaitAsync(first: false, progress, default);
        Assert.Empty(_said);
        var late = await Assert.ThrowsAsync<StageException>(() => _lookup.AwaitAsync(first: true, progress, default));
        Assert.Contains("quorum-test-bastion", late.Remedy.ToString());
        Assert.Equal("waiting for its SSM agent, at most 5 minutes", Assert.Single(_said));
        _online.Add("i-bastion");
        await _lookup.AwaitAsync(first: true, progress, default);
    }

    [Fact]
    public async Task Await_WhenEc2RefusesTheBastion_GivesAwssReason()
    {
        var activity = new ScalingActivity("Failed", "more than your current vCPU limit of 0 allows");
        var nobody = Scripted.Client<IAmazonEC2>(_ => new DescribeInstancesResponse());
        var lookup = new BastionLookup(nobody, ssm: null!, "quorum-test", _clock)
        {
            WhyMissing = (group, _) => Task.FromResult(new MissingInstance("the bastion", activity, $"{group} says {activity}")),
        };

        var late = await Assert.ThrowsAsync<StageException>(() => lookup.AwaitAsync(first: true, new Progress<StageProgress>(), default));

        Assert.Contains("quorum-test-bastion says Failed: more than your current vCPU limit", late.Message);
        Assert.Contains("Service Quotas", late.Remedy.ToString());
    }

    private static Instance Machine(string id, string zone, string? slot = null) => new()
    {
        InstanceId = id,
        State = new() { Name = InstanceStateName.Running },
        Placement = new Placement { AvailabilityZone = zone },
        Tags = slot is null ? [] : [new Tag("quorum:slot", slot)],
    };
}
