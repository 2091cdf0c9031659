using System.Text;
using Amazon.EC2;
using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster.Slots;
using Quorum.Base.Running;
using Quorum.Base.Stack.Graph;
using static Quorum.Base.Clients.Aws.TaggedInstances;

namespace Quorum.Features.Status;

/// <summary>Reads the instances and volumes of slots whose ECS agent is not connected. A healthy cluster needs no such calls.</summary>
internal sealed class MachineReader(StageContext context, CancellationToken cancellation)
{
    private const string Impaired = "impaired";

    private IAmazonEC2 Ec2 => context.Aws.Ec2;

    /// <returns>The machines by slot name. Empty if EC2 or ECS cannot be read.</returns>
    public Task<Dictionary<string, SlotMachine>> ReadAsync(IReadOnlyList<SlotOutputs> slots) => AwsFailures.OrElse(_ => [], async () =>
    {
        if (slots.Count == 0) return [];

        var cluster = context.Settings.ClusterName;
        List<string> liveStates = ["pending", "running"];
        var instances = await Ec2.InstancesAsync(cluster, SlotTag, [], liveStates, cancellation);
        var volumes = await Ec2.SlotVolumesAsync(cluster, cancellation);
        var registered = (await context.EcsCluster.InstancesAsync(cancellation)).Select(instance => instance.Ec2InstanceId).ToHashSet();

        var machines = await Concurrently.SelectAsync(slots, MachineAsync, cancellation);
        return slots.Select(slot => slot.Name).Zip(machines).ToDictionary();

        async Task<SlotMachine> MachineAsync(SlotOutputs slot)
        {
            var instance = instances.Where(each => each.Tags.Value(SlotTag) == slot.Name).MaxBy(each => each.LaunchTime);
            var own = volumes.Where(volume => volume.Tags.Value(SlotTag) == slot.Name).OrderBy(volume => volume.CreateTime).ToList();
            if (instance is null) return new() { Missing = await ExplainMissingInstanceAsync(slot), AlsoLacksVolume = own is [] };

            return new()
            {
                Instance = instance.InstanceId,
                Age = AgeOf(instance.LaunchTime),
                BootTimeout = RollPolicies.For(context.Settings).InstanceBudget,
                IsImpaired = await IsImpairedAsync(instance),
                Volumes = await Concurrently.SelectAsync(own, VolumeAsync, cancellation),
                BootFailure = await BootFailureAsync(instance),
                IsRegistered = registered.Contains(instance.InstanceId),
            };
        }
    });

    /// <summary>Checks for an impaired volume, which makes a node leave the cluster although its ECS agent stays connected.</summary>
    /// <returns>Null unless EBS reports the slot's volume as impaired.</returns>
    public Task<SlotMachine?> ReadIfVolumeImpairedAsync(SlotOutputs slot) => AwsFailures.OrElse<SlotMachine?>(_ => null, async () =>
    {
        var volumes = await Ec2.SlotVolumesAsync(context.Settings.ClusterName, cancellation);
        if (volumes.FindAll(volume => volume.Tags.Value(SlotTag) == slot.Name) is not [var own] || !await IsImpairedAsync(own)) return null;

        return new() { Volumes = [new(own.VolumeId, AgeOf(own.CreateTime), IsImpaired: true)] };
    });

    /// <summary>Returns the failure reason from the start-up script's last console line, or null if that line reports no failure.</summary>
    internal static string? BootFailureIn(string console)
    {
        const string start = "quorum-slot: ";
        var last = console.Split('\n').LastOrDefault(line => line.Contains(start, StringComparison.Ordinal))?.TrimEnd();
        if (last?.EndsWith(SlotMachine.BootFailureSuffix, StringComparison.Ordinal) != true) return null;

        // The line begins with "quorum-slot: SLOT: REASON". Keep only the reason.
        var message = last[(last.LastIndexOf(start, StringComparison.Ordinal) + start.Length)..^SlotMachine.BootFailureSuffix.Length];
        return string.Concat(message.Split(": ", 2)[^1].Where(ch => !char.IsControl(ch)));
    }

    private async Task<MissingInstance> ExplainMissingInstanceAsync(SlotOutputs slot)
    {
        using var autoScaling = context.Aws.SigningClient(ScalingActivities.Service);
        return await MissingInstance.ReadAsync(autoScaling, slot.Name, slot.AutoScalingGroup, cancellation);
    }

    private async Task<SlotVolume> VolumeAsync(Volume volume)
    {
        var attachedInstance = volume.Attachments?.Find(attachment => attachment.State?.Value != "detached")?.InstanceId;
        var isRunning = attachedInstance is not null && await TryReadAsync("DescribeInstances", async () =>
        {
            var found = await Ec2.DescribeInstancesAsync(new DescribeInstancesRequest { InstanceIds = [attachedInstance] }, cancellation);
            return found.Reservations?.SelectMany(each => each.Instances).Any(instance => instance.State.Name.Value == "running") == true;
        });
        return new(volume.VolumeId, AgeOf(volume.CreateTime), attachedInstance, isRunning, await IsImpairedAsync(volume));
    }

    private Task<bool> IsImpairedAsync(Volume volume) => TryReadAsync("DescribeVolumeStatus", async () =>
    {
        var response = await Ec2.DescribeVolumeStatusAsync(new() { VolumeIds = [volume.VolumeId] }, cancellation);
        return response.VolumeStatuses?.Exists(each => each.VolumeStatus?.Status?.Value == Impaired) == true;
    });

    private Task<bool> IsImpairedAsync(Instance instance) => TryReadAsync("DescribeInstanceStatus", async () =>
    {
        var response = await Ec2.DescribeInstanceStatusAsync(new() { InstanceIds = [instance.InstanceId] }, cancellation);
        var checks = (response.InstanceStatuses ?? []).SelectMany(each => new[] { each.Status, each.SystemStatus });
        return checks.Any(check => check?.Status?.Value == Impaired);
    });

    private Task<string?> BootFailureAsync(Instance instance) => TryReadAsync("GetConsoleOutput", async () =>
    {
        var response = await Ec2.GetConsoleOutputAsync(new() { InstanceId = instance.InstanceId, Latest = true }, cancellation);
        return BootFailureIn(Encoding.UTF8.GetString(Convert.FromBase64String(response.Output ?? "")));
    });

    private TimeSpan AgeOf(DateTime? since) => since is { } time ? context.Clock.Now - time.ToUniversalTime() : TimeSpan.Zero;

    /// <summary>
    /// Runs an EC2 call, and returns null or false if it fails. An IAM role that an earlier Quorum release created may lack the permission
    /// for the call.
    /// </summary>
    private Task<T?> TryReadAsync<T>(string operation, Func<Task<T?>> call) =>
        AwsFailures.OrElse<T?>(_ => default, () => AwsFailures.Classify($"ec2:{operation}", call, cancellation));
}
