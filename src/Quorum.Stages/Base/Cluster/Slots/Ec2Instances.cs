using System.Collections.Immutable;
using System.Globalization;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Rollout.Observing;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Base.Cluster.Slots;

/// <summary>EC2 behind <see cref="IInstancePort"/>: finds the slots' instances by the tags that their groups set.</summary>
internal sealed class Ec2Instances(IAmazonEC2 ec2, string cluster, IClock clock) : IInstancePort
{
    /// <summary>EC2 sets these tags on every instance that starts from a launch template.</summary>
    private const string TemplateTag = "aws:ec2launchtemplate:id", VersionTag = "aws:ec2launchtemplate:version";

    private const string Gone = "InvalidInstanceID.NotFound", Running = "running";

    public async ValueTask<InstanceSnapshot> ReadAsync(Goal goal, CancellationToken cancellation)
    {
        var at = clock.Now;
        var bySlot = (await OfSlotsAsync(["pending", Running], cancellation))
            .OrderBy(instance => instance.InstanceId, StringComparer.Ordinal)
            .ToLookup(instance => instance.Tags.Value(SlotTag), instance => new InstanceView(instance.InstanceId, From(instance.Tags)));
        return new InstanceSnapshot(at, [.. goal.Slots.Select(slot => bySlot[slot.Name].ToImmutableArray())]);
    }

    /// <summary>Slot → private address of its running instance.</summary>
    public async Task<Dictionary<string, string>> AddressesAsync(CancellationToken cancellation)
    {
        var addresses = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var instance in await OfSlotsAsync([Running], cancellation))
            if (instance.PrivateIpAddress is { Length: > 0 } address)
                addresses[instance.Tags.Value(SlotTag)!] = address;
        return addresses;
    }

    public async ValueTask TerminateAsync(string instanceId, CancellationToken cancellation)
    {
        try
        {
            await AwsFailures.Classify(
                $"ec2:TerminateInstances {instanceId}",
                () => ec2.TerminateInstancesAsync(new TerminateInstancesRequest { InstanceIds = [instanceId] }, cancellation),
                cancellation);
        }
        catch (RefusedPortException e) when (e.InnerException is AmazonEC2Exception { ErrorCode: Gone })
        {
            // The instance ended so long ago that EC2 no longer lists it.
        }
    }

    /// <summary>Slot → newest version of its launch template, which its group uses.</summary>
    public async Task<IReadOnlyDictionary<string, LaunchVersion>> TemplatesAsync(CancellationToken cancellation)
    {
        var templates = new Dictionary<string, LaunchVersion>(StringComparer.Ordinal);
        foreach (var template in await AllTemplatesAsync(cancellation))
            if (template.Tags.Value(SlotTag) is { } slot && template.LatestVersionNumber is { } latest)
                templates[slot] = new LaunchVersion(template.LaunchTemplateId, latest);
        return templates;
    }

    /// <summary>Returns the bastion's instance if it is older than its launch template, and else null.</summary>
    internal async Task<string?> OldBastionAsync(CancellationToken cancellation)
    {
        var bastions = await ec2.InstancesAsync(cluster, RoleTag, ["bastion"], [Running], cancellation);
        if (bastions is not [var bastion] || From(bastion.Tags) is not { } from) return null;

        var template = (await AllTemplatesAsync(cancellation)).Find(each => each.LaunchTemplateId == from.Template);
        return from.Number < template?.LatestVersionNumber ? bastion.InstanceId : null;
    }

    private async Task<List<LaunchTemplate>> AllTemplatesAsync(CancellationToken cancellation)
    {
        List<Filter> filters = [new($"tag:{ClusterTag}", [cluster])];
        var pages = await AwsFailures.Classify("ec2:DescribeLaunchTemplates", ReadPagesAsync, cancellation);
        return [.. pages.SelectMany(page => page.LaunchTemplates ?? [])];

        Task<List<DescribeLaunchTemplatesResponse>> ReadPagesAsync() => Pages.ReadAllAsync(
            token => ec2.DescribeLaunchTemplatesAsync(new() { Filters = filters, NextToken = token }, cancellation),
            page => page.NextToken);
    }

    private Task<List<Instance>> OfSlotsAsync(List<string> states, CancellationToken cancellation) =>
        ec2.InstancesAsync(cluster, SlotTag, [], states, cancellation);

    private static LaunchVersion? From(List<Tag>? tags) =>
        tags.Value(TemplateTag) is { } template
        && long.TryParse(tags.Value(VersionTag), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? new LaunchVersion(template, number)
            : null;
}
