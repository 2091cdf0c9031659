using Pulumi;
using Pulumi.Aws.AutoScaling.Inputs;
using Pulumi.Aws.Ec2;
using Pulumi.Aws.Ec2.Inputs;
using Pulumi.Aws.Iam;

namespace Quorum.Infra.Components;

/// <summary>
/// The base class of the stack's components. Each resource's Pulumi name is unique in the entire stack, not only within its type. The name
/// alone therefore identifies a resource in messages, in <c>--allow</c> and in the JSON export of the resources.
/// </summary>
public abstract class Part : ComponentResource
{
    internal const string RootDevice = "/dev/xvda";
    internal const int RootVolumeGiB = 30;

    private const int GracePeriodSeconds = 300, WarmupSeconds = 300;

    private protected Part(string type, string name, InfraConfig config, Resource parent)
        : base($"quorum:index:{type}", name, new ComponentResourceOptions { Parent = parent }) => Config = config;

    private protected InfraConfig Config { get; }

    private protected CustomResourceOptions Child => new() { Parent = this };

    /// <summary>
    /// Options for a resource that holds data or cannot be recreated. Pulumi refuses to delete it until somebody lifts
    /// the protection.
    /// </summary>
    private protected CustomResourceOptions Kept => new() { Parent = this, Protect = true };

    /// <summary>
    /// The IAM path for roles, policies and instance profiles. Null for the default path, to match stacks from earlier releases.
    /// </summary>
    private protected Input<string>? IamPath => Config.IamPath == "/" ? null : (Input<string>)Config.IamPath;

    private protected CustomResourceOptions After(Resource other) => new() { Parent = this, DependsOn = { other } };

    /// <param name="others">The resources to depend on. Depending on a component means depending on all of its resources.</param>
    private protected CustomResourceOptions After(Resource[] others) =>
        new() { Parent = this, DependsOn = [.. others] };

    /// <summary>Returns the tags that every taggable resource gets.</summary>
    internal static Dictionary<string, string> TagsOf(InfraConfig config, string name) =>
        new(config.Tags) { ["Name"] = name, ["quorum:cluster"] = config.ClusterName };

    private protected Dictionary<string, string> Tags(string resource, params (string Key, string Value)[] more)
    {
        var tags = TagsOf(Config, $"{Config.ClusterName}-{resource}");
        foreach (var (key, value) in more) tags[key] = value;
        return tags;
    }

    private protected void AddPolicy(string name, Role role, Output<string> document) =>
        _ = new RolePolicy($"policy-{name}", new() { Name = name, Role = role.Name, Policy = document }, Child);

    private protected Pulumi.Aws.Iam.Policy AddManagedPolicy(string name, string description, Output<string> document) =>
        new($"policy-{name}", new()
        {
            Name = Config.RoleName(name),
            Path = IamPath,
            Description = description,
            PolicyDocument = document,
            Tags = Tags($"policy-{name}"),
        }, Child);

    private protected RoleArgs RoleArgsOf(string name, string description, Output<string> trust) => new()
    {
        Name = Config.RoleName(name),
        Path = IamPath,
        Description = description,
        AssumeRolePolicy = trust,
        Tags = Tags($"role-{name}"),
    };

    /// <summary>Adds an SSM document.</summary>
    private protected void AddDocument(string resource, string name, string type, string content) =>
        _ = new Pulumi.Aws.Ssm.Document(resource, new()
        {
            Name = name,
            DocumentType = type,
            DocumentFormat = "JSON",
            Content = content,
            Tags = Tags(resource),
        }, Child);

    /// <summary>Returns launch template arguments for an instance with an encrypted root volume and IMDSv2 required.</summary>
    /// <param name="hops">The hop limit of the instance metadata service. A container needs 2.</param>
    /// <param name="key">The root volume's KMS key, or null for the account's default key.</param>
    private protected static LaunchTemplateArgs Machine(
        string name, string instanceType, string image, InstanceProfile profile, int hops, Output<string>? key)
    {
        var metadata = new LaunchTemplateMetadataOptionsArgs
        {
            HttpEndpoint = "enabled",
            HttpTokens = "required",
            HttpPutResponseHopLimit = hops,
        };
        var rootVolume = new LaunchTemplateBlockDeviceMappingEbsArgs
        {
            VolumeSize = RootVolumeGiB,
            VolumeType = "gp3",
            Encrypted = "true",
            DeleteOnTermination = "true",
        };
        if (key is not null) rootVolume.KmsKeyId = key;

        return new()
        {
            Name = name,
            ImageId = image,
            InstanceType = instanceType,
            IamInstanceProfile = new LaunchTemplateIamInstanceProfileArgs { Arn = profile.Arn },
            MetadataOptions = metadata,
            BlockDeviceMappings = new LaunchTemplateBlockDeviceMappingArgs
            {
                DeviceName = RootDevice,
                Ebs = rootVolume,
            },
        };
    }

    /// <summary>
    /// Tags the instance, root volume and network interface at launch, because an account policy may require the tags in the launch
    /// request.
    /// </summary>
    private protected void TagAtLaunch(LaunchTemplateArgs template, string name, Dictionary<string, string> instanceTags)
    {
        Add("instance", instanceTags);

        // The root volume must not have a slot's tag, because the data volume is found by that tag.
        Add("volume", Tags($"{name}-root"));
        if (Config.Tags.Count > 0) Add("network-interface", Tags(name));

        void Add(string type, Dictionary<string, string> tags) =>
            template.TagSpecifications.Add(new LaunchTemplateTagSpecificationArgs { ResourceType = type, Tags = tags });
    }

    /// <summary>Describes an Auto Scaling group that always has exactly one instance.</summary>
    private protected static Pulumi.Aws.AutoScaling.GroupArgs OneInstance(
        string name, LaunchTemplate template, InputList<string> subnets, Dictionary<string, string> tags)
    {
        var latestVersion = template.LatestVersion.Apply(InfraConfig.Text);
        var groupTags = tags.Select(tag => new GroupTagArgs
        {
            Key = tag.Key,
            Value = tag.Value,
            PropagateAtLaunch = true,
        });
        return new()
        {
            Name = name,
            MinSize = 1,
            MaxSize = 1,
            DesiredCapacity = 1,
            VpcZoneIdentifiers = subnets,
            LaunchTemplate = new GroupLaunchTemplateArgs { Id = template.Id, Version = latestVersion },
            // Use only EC2 health checks, so that Auto Scaling never replaces an instance because Elasticsearch is slow.
            HealthCheckType = "EC2",
            HealthCheckGracePeriod = GracePeriodSeconds,
            DefaultInstanceWarmup = WarmupSeconds,
            // Let Pulumi continue as soon as the Auto Scaling group exists. By default, Pulumi waits for the group's EC2 instance, so one
            // slow launch would block the entire stack update.
            WaitForCapacityTimeout = "0",
            Tags = [.. groupTags],
        };
    }
}
