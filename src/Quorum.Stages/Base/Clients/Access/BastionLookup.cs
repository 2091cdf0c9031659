using Amazon.EC2;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>An instance that can ask the cluster, if its agent answers.</summary>
/// <param name="Slot">Empty for the bastion.</param>
/// <param name="PingStatus">As Systems Manager says it: <c>Online</c>, <c>ConnectionLost</c>; or that it does not know the agent.</param>
internal sealed record WayIn(string InstanceId, string Slot, string Zone, string PingStatus)
{
    public bool IsOnline => PingStatus == "Online";
}

/// <summary>
/// Finds the instance that asks the cluster: the bastion, or any slot while no bastion answers. It may not be the one that an earlier stage
/// used.
/// </summary>
internal sealed class BastionLookup(IAmazonEC2 ec2, IAmazonSimpleSystemsManagement ssm, string clusterName, IClock clock)
{
    private const int MostFilterValues = 100;

    /// <summary>Systems Manager calls an agent online until minutes after its last sign.</summary>
    internal static readonly TimeSpan SilenceCounts = TimeSpan.FromMinutes(10);

    /// <summary>A new instance starts, installs the AWS CLI and connects its agent.</summary>
    internal static readonly TimeSpan FirstWithin = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Life = TimeSpan.FromSeconds(30), Pause = TimeSpan.FromSeconds(5);

    private readonly SemaphoreSlim _one = new(1);
    private readonly Dictionary<string, DateTimeOffset> _silent = [];
    private WayIn? _last;
    private DateTimeOffset _at;

    /// <summary>Asks Auto Scaling about the bastion's group, which it gets by name.</summary>
    public Func<string, CancellationToken, Task<MissingInstance>>? WhyMissing { get; init; }

    /// <summary>Another lookup of the same cluster. What is silent for the one says nothing to the other.</summary>
    public BastionLookup Separate() => new(ec2, ssm, clusterName, clock);

    /// <exception cref="HttpRequestException">Nobody answers, or AWS cannot be asked; no request was sent.</exception>
    public async Task<string> FindAsync(CancellationToken cancellation) => (await FindWayAsync(cancellation)).InstanceId;

    /// <summary>For requests to the load balancer. It keeps the client's address, so a slot's connection to itself would hang.</summary>
    /// <exception cref="HttpRequestException">The bastion does not answer; no request was sent.</exception>
    public async Task<string> FindBastionAsync(CancellationToken cancellation) => await FindWayAsync(cancellation) is { Slot: "" } bastion
        ? bastion.InstanceId
        : throw new HttpRequestException(
            HttpRequestError.ConnectionError,
            "request not sent: the bastion is down, and Quorum can reach the load balancer only through the bastion");

    private async Task<WayIn> FindWayAsync(CancellationToken cancellation)
    {
        await _one.WaitAsync(cancellation);
        try
        {
            if (_last is { } last && clock.Now - _at < Life) return last;
            var found = (await ReadAsync(cancellation)).FirstOrDefault(way => way.IsOnline) ?? throw Gone(clusterName);
            (_last, _at) = (found, clock.Now);
            return found;
        }
        catch (AmazonServiceException e)
        {
            throw new HttpRequestException(
                HttpRequestError.ConnectionError, $"the bastion's instance could not be looked up in AWS: {e.ErrorCode}: {e.Message}", e);
        }
        finally
        {
            _one.Release();
        }
    }

    /// <summary>A command never reached this instance. Its whole zone may be lost, so others are taken first for a while.</summary>
    public void IsSilent(string instanceId)
    {
        if (_last is not { } last || last.InstanceId != instanceId) return;
        lock (_silent) _silent[last.Zone] = _silent[instanceId] = clock.Now;
        _last = null;
    }

    /// <summary>Waits until somebody answers.</summary>
    /// <param name="first">In the first deployment only the bastion will do: no slot may read the superuser's password.</param>
    /// <exception cref="StageException">Nobody did in time.</exception>
    public async Task AwaitAsync(bool first, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        // It may be a slot that answered before the bastion did.
        _last = null;
        if (await AnswersAsync()) return;
        progress.Report(new("bastion", $"waiting for its SSM agent, at most {FirstWithin.TotalMinutes:0} minutes"));
        if (!await new Wait("the bastion's agent", FirstWithin, Pause, clock).UntilAsync(AnswersAsync, cancellation))
            throw await LateAsync(cancellation);

        async Task<bool> AnswersAsync() => (await ReadAsync(cancellation)).Any(way => way.IsOnline && (way.Slot.Length == 0 || !first));
    }

    private async Task<StageException> LateAsync(CancellationToken cancellation)
    {
        var group = $"{clusterName}-bastion";
        var missing = WhyMissing is null ? null : await WhyMissing(group, cancellation);
        var why = missing is null ? "" : $": {missing.Why}";
        var cure = missing?.RecoveryAdvice ?? $"see the activity of the Auto Scaling group {group} in the AWS console";
        return new(
            $"The bastion did not connect to Systems Manager within {FirstWithin.TotalMinutes:0} minutes{why}.",
            $"{cure}, then run {Advice.Deploy}");
    }

    /// <returns>The best first: the bastion, and when it does not answer the slots too.</returns>
    public async Task<IReadOnlyList<WayIn>> ReadAsync(CancellationToken cancellation)
    {
        var ways = await ReadAsync(TaggedInstances.RoleTag, ["bastion"], cancellation);
        if (!ways.Any(way => way.IsOnline && !WasSilent(way))) ways.AddRange(await ReadAsync(TaggedInstances.SlotTag, [], cancellation));
        return [.. ways.OrderBy(WasSilent)];
    }

    private bool WasSilent(WayIn way)
    {
        // A new bastion in the same zone has shown that the zone works.
        var key = way.Slot.Length == 0 ? way.InstanceId : way.Zone;
        lock (_silent) return _silent.TryGetValue(key, out var at) && clock.Now - at < SilenceCounts;
    }

    private async Task<List<WayIn>> ReadAsync(string tag, List<string> values, CancellationToken cancellation)
    {
        var running = await ec2.TaggedAsync(clusterName, tag, values, ["running"], cancellation);
        if (running.Count == 0) return [];
        var pings = new Dictionary<string, string>();
        foreach (var ids in running.Select(each => each.InstanceId).Chunk(MostFilterValues))
        {
            List<InstanceInformationStringFilter> filters = [new() { Key = "InstanceIds", Values = [.. ids] }];
            var pages = await Pages.ReadAllAsync(
                token => ssm.DescribeInstanceInformationAsync(new() { Filters = filters, NextToken = token }, cancellation),
                page => page.NextToken);
            foreach (var agent in pages.SelectMany(page => page.InstanceInformationList ?? []))
                pings[agent.InstanceId] = agent.PingStatus.Value;
        }

        return
        [
            .. from instance in running
               orderby instance.LaunchTime descending
               select new WayIn(
                   instance.InstanceId, instance.Tags.Value(TaggedInstances.SlotTag) ?? "", instance.Placement.AvailabilityZone,
                   pings.GetValueOrDefault(instance.InstanceId, "not registered")),
        ];
    }

    private static HttpRequestException Gone(string clusterName) => new(HttpRequestError.ConnectionError,
        $"ClusterAccess = ssm needs a bastion or a slot that is connected to Systems Manager, but cluster {clusterName} has none. "
            + $"To add a bastion, set \"bastion\": true in InfraOptions, then run {Advice.ProvisionInfra}; "
            + $"or use ClusterAccess = direct from inside the VPC");
}
