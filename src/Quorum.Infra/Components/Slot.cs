using Pulumi;
using Pulumi.Aws.AutoScaling;
using Pulumi.Aws.AutoScaling.Inputs;
using Pulumi.Aws.Ebs;
using Pulumi.Aws.Ec2;
using Pulumi.Aws.Ec2.Inputs;
using Quorum.Infra.Config;

namespace Quorum.Infra.Components;

/// <summary>One slot: the data volume, and an Auto Scaling group of exactly one instance that attaches it.</summary>
internal sealed class Slot : Part
{
    public Slot(InfraConfig config, SlotSpec spec, SlotContext context, Resource parent)
        : base("Slot", $"slot-{spec.Name}", config, parent)
    {
        Spec = spec;
        Volume = AddVolume(context.Encryption);
        if (config.Kept.HasScalingGroup(spec)) AddGroup(context, AddTemplate(context));
        RegisterOutputs();
    }

    public SlotSpec Spec { get; }

    /// <summary>Name of the Auto Scaling group.</summary>
    public string GroupName => SlotSpec.AwsName(Config.ClusterName, Spec.Name);

    public Volume Volume { get; }

    private Dictionary<string, string> SlotTags(string resource) => Tags(resource, ("quorum:slot", Spec.Name));

    private Volume AddVolume(Encryption encryption)
    {
        var iops = Spec.VolumeIops > 0 ? Spec.VolumeIops : Config.IopsFor(Spec.VolumeSize);
        var throughput = Spec.VolumeThroughput > 0 ? Spec.VolumeThroughput : Config.ThroughputFor(iops);
        var args = new VolumeArgs
        {
            AvailabilityZone = Spec.Zone,
            Size = Spec.VolumeSize,
            Type = "gp3",
            Iops = iops,
            Throughput = throughput,
            Encrypted = true,
            Tags = SlotTags($"{Spec.Name}-data"),
        };
        if (encryption.KeyArn is { } key) args.KmsKeyId = key;
        return new($"{Spec.Name}-data", args, Kept);
    }

    private LaunchTemplate AddTemplate(SlotContext context)
    {
        var ami = context.AmiOf(Spec.InstanceType);
        var templateArgs = Machine(GroupName, Spec.InstanceType, ami, context.Access.InstanceProfile, hops: 2, context.Encryption.KeyArn);
        templateArgs.UserData = context.Discovery.Zone.ZoneId.Apply(zone => UserData.Base64(Config, Spec, zone));
        templateArgs.VpcSecurityGroupIds = context.Firewall.Slots.Id;

        // Set unlimited credits explicitly, because an account can change the default. A new instance has no CPU credits, and would
        // otherwise be throttled while it recovers shards.
        if (InstanceTypes.Find(Spec.InstanceType) is { Burstable: true })
            templateArgs.CreditSpecification = new LaunchTemplateCreditSpecificationArgs { CpuCredits = "unlimited" };

        templateArgs.Monitoring = new LaunchTemplateMonitoringArgs { Enabled = true };
        TagAtLaunch(templateArgs, Spec.Name, SlotTags(Spec.Name));
        templateArgs.UpdateDefaultVersion = true;
        templateArgs.Tags = SlotTags($"{Spec.Name}-template");

        // Keep the launch template's current AMI, unless the user has pinned an AMI or the slot changes its CPU architecture. Otherwise,
        // each new AMI from AWS would change the template and make the running instance outdated.
        var options = Child;
        var ignoresAmiChanges = !Config.PinsAmiOf(Spec.InstanceType) && !Spec.ChangesArchitecture;
        if (ignoresAmiChanges) options.IgnoreChanges.Add("imageId");

        return new($"{Spec.Name}-template", templateArgs, options);
    }

    private void AddGroup(SlotContext context, LaunchTemplate template)
    {
        var subnet = context.Network.AllPrivateSubnets[Spec.ZoneIndex].Id;
        var args = OneInstance(GroupName, template, subnet, SlotTags(Spec.Name));
        if (Spec.State == SlotState.Removed) (args.MinSize, args.DesiredCapacity) = (0, 0);

        // A stack update must not switch an Auto Scaling group from Spot to On-Demand. Auto Scaling would replace the running instance
        // without the safety checks of a roll.
        var staysOnSpot = Config.Kept.OnSpot?.Contains(Spec.Name) == true;
        var fallbacks = Config.FallbacksOf(Spec.InstanceType);
        if (staysOnSpot || fallbacks.Count > 0)
        {
            args.LaunchTemplate = null;
            args.MixedInstancesPolicy =
                PrioritizedTypes(template, [Spec.InstanceType, .. fallbacks], onDemandPercent: staysOnSpot ? 0 : 100);
        }

        args.EnabledMetrics = Metric.GroupInServiceInstances;
        args.TargetGroupArns = TargetGroups(context.Discovery);
        _ = new Group($"{Spec.Name}-group", args, After([Volume, .. context.BootDependencies]));
    }

    /// <summary>
    /// Returns the slot's target groups. Pass the list to Pulumi even if it is empty: if it is omitted, old target groups stay attached.
    /// </summary>
    private InputList<string> TargetGroups(Discovery discovery)
    {
        var teamTargetArns = Config.Kept.TeamTargets?.GetValueOrDefault(Spec.Name) ?? [];
        var arns = teamTargetArns.Select(arn => Output.Create(arn));
        if (Spec.Balanced && discovery.Targets is { } clusterTargets) arns = arns.Prepend(clusterTargets.Arn);
        return arns.ToArray();
    }

    /// <summary>Returns a policy with which Auto Scaling launches the first listed instance type that has capacity in the zone.</summary>
    private static GroupMixedInstancesPolicyArgs PrioritizedTypes(LaunchTemplate template, string[] types, int onDemandPercent) => new()
    {
        InstancesDistribution = new GroupMixedInstancesPolicyInstancesDistributionArgs
        {
            OnDemandAllocationStrategy = "prioritized",
            // Always set the On-Demand percentage. If it is omitted, Pulumi's provider sends 0 (all Spot) instead of AWS's default of 100.
            OnDemandPercentageAboveBaseCapacity = onDemandPercent,
        },
        LaunchTemplate = new GroupMixedInstancesPolicyLaunchTemplateArgs
        {
            LaunchTemplateSpecification = new GroupMixedInstancesPolicyLaunchTemplateLaunchTemplateSpecificationArgs
            {
                LaunchTemplateId = template.Id,
                Version = template.LatestVersion.Apply(InfraConfig.Text),
            },
            Overrides = [.. types.Select(type => new GroupMixedInstancesPolicyLaunchTemplateOverrideArgs { InstanceType = type })],
        },
    };
}

/// <summary>The shared components that every slot needs.</summary>
/// <param name="AmiOf">Returns the AMI id for an instance type's processor architecture.</param>
internal sealed record SlotContext(
    Network Network,
    Firewall Firewall,
    Encryption Encryption,
    Discovery Discovery,
    Access Access,
    Func<string, string> AmiOf)
{
    /// <summary>
    /// The routes, security group rules and IAM policies that must exist before an instance boots. If an AWS agent on the instance cannot
    /// connect at boot, it waits up to 30 minutes before it retries.
    /// </summary>
    internal Resource[] BootDependencies { get; init; } = [];
}
