using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Resources;

/// <summary>The instance configuration in one version of a launch template.</summary>
/// <param name="Content">A hash of the template's inputs, excluding its own tags, because changing those tags creates no new
/// version.</param>
/// <param name="Profile">The name of the instance profile, or empty if there is none.</param>
/// <param name="Capabilities">The capabilities that the ECS agent registers, or null if they are unknown.</param>
/// <param name="ReportsBytes">Whether the start-up script publishes <c>DiskUsedBytes</c> and the metrics that were introduced with
/// it.</param>
internal sealed record TemplateVersion(
    long Number, string Content, string Type, string ImageId, string Profile, string[]? Capabilities = null, bool ReportsBytes = false)
{
    /// <summary>Whether the start-up script reports the age of each repository's snapshots in minutes.</summary>
    public bool ReportsMinutes { get; init; }
}

/// <param name="Versions">The template's versions, numbered from 1. The latest is the default version, as configured in infra/.</param>
internal sealed record InventoryTemplate(
    string Id, string Name, SortedDictionary<string, string> Tags, DateTimeOffset CreatedAt, List<TemplateVersion> Versions)
{
    public TemplateVersion Latest => Versions[^1];
}

/// <summary>The settings with which a single-instance Auto Scaling group launches its next instance.</summary>
internal sealed record GroupTemplate(string TemplateId, long Version)
{
    /// <summary>The name of the Auto Scaling group. Null in state that was saved before this property existed.</summary>
    public string? Name { get; init; }

    /// <summary>The subnets in which the group can launch an instance, each mapped to its Availability Zone.</summary>
    public SortedDictionary<string, string> Subnets { get; init; } = [];

    /// <summary>The instance types that the group tries, in order. Null if the group uses the launch template's type.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Types { get; init; }

    /// <summary>Whether the group's desired capacity is 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsEmpty { get; init; }

    /// <summary>
    /// The On-Demand percentage of the group's mixed instances policy. It is absent from state saved in format 6 or earlier. The releases
    /// that used those formats set it to 0.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? OnDemandShare { get; init; }

    /// <summary>
    /// Whether the group's instance is a Spot instance. Auto Scaling rounds the number of On-Demand instances up, so this happens only at
    /// 0% On-Demand.
    /// </summary>
    internal bool LaunchesSpot => Types is not null && OnDemandShare is null or 0;

    /// <summary>Whether a target group attached to the Auto Scaling group was deleted, which causes every launch to fail.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksTargetGroup { get; init; }
}

/// <summary>An EC2 instance in an Auto Scaling group. A slot's instance is also an ECS container instance.</summary>
/// <param name="Slot">The name of the slot. Empty for an instance that belongs to no slot, such as the bastion.</param>
internal sealed record InventoryInstance(
    string Id, string Name, string Slot, string Cluster, string Zone, string SubnetId, string Address, DateTimeOffset LaunchedAt,
    SortedDictionary<string, string> Tags)
{
    public const string Pending = "pending", Running = "running", Terminated = "terminated";

    public string State { get; init; } = Running;

    public string Type { get; init; } = "";

    public string ImageId { get; init; } = "";

    public string Profile { get; init; } = "";

    public string TemplateId { get; init; } = "";

    public long TemplateVersion { get; init; }

    /// <inheritdoc cref="Resources.Site.Number"/>
    public int Site { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsSpot { get; init; }

    public bool Runs => State == Running;

    /// <summary>
    /// The key of the instance's Auto Scaling group. It is derived from the slot name or, if there is no slot, the instance name.
    /// </summary>
    public string Group => Resources.Site.Key(Site, Slot.Length > 0 ? Slot : Name);

    public InventoryInstance WithTemplate(string templateId, TemplateVersion version) => this with
    {
        TemplateId = templateId,
        TemplateVersion = version.Number,
        Type = version.Type,
        ImageId = version.ImageId,
        Profile = version.Profile,
    };

    /// <summary>Returns the instance's own tags and the launch template tags that EC2 adds.</summary>
    public SortedDictionary<string, string> AllTags() => new(Tags, StringComparer.Ordinal)
    {
        ["aws:ec2launchtemplate:id"] = TemplateId,
        ["aws:ec2launchtemplate:version"] = $"{TemplateVersion}",
    };
}

internal sealed record InventoryVolume(
    string Id, string Slot, string Zone, int SizeGiB, string Type, bool Encrypted, SortedDictionary<string, string> Tags,
    DateTimeOffset CreatedAt)
{
    /// <inheritdoc cref="Resources.Site.Number"/>
    public int Site { get; init; }

    /// <summary>The EBS snapshot that the volume was created from, or null if it was created empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EbsSnapshot? Origin { get; init; }

    /// <summary>The key of the Auto Scaling group of the volume's slot.</summary>
    internal string Group => Resources.Site.Key(Site, Slot);
}

internal sealed record EbsSnapshot(string Id, DateTimeOffset StartedAt);

/// <summary>A network load balancer with its one listener and target group.</summary>
/// <param name="Slots">The keys of the Auto Scaling groups that register their instances as targets.</param>
internal sealed record InventoryBalancer(
    int Port, int TargetPort, int CheckPort, int CheckSeconds, int Threshold, IReadOnlyList<string> Slots)
{
    public bool HasSameConfigAs(InventoryBalancer? other) =>
        other is not null && this with { Slots = other.Slots } == other && Slots.SequenceEqual(other.Slots);
}

/// <summary>The EC2 resources of the account. Slots are identified by <see cref="Site.Key(string)"/>.</summary>
internal sealed class Inventory(World world) : IStatePart
{
    private const int BalancerOctet = 10, FirstHost = 11, LastHost = 254, HashBytes = 8;
    private Contents _all = new();

    public string Name => "inventory";

    public List<InventoryInstance> Instances => _all.Instances;

    public List<InventoryVolume> Volumes => _all.Volumes;

    public List<InventoryTemplate> Templates => _all.Templates;

    /// <summary>The launch settings of each Auto Scaling group, keyed by slot, or by name if the group belongs to no slot.</summary>
    public SortedDictionary<string, GroupTemplate> Groups => _all.Groups;

    /// <summary>
    /// The URNs of the resources applied by releases that used state format 4 or earlier. Empty once the account has its own record of
    /// those resources.
    /// </summary>
    public SortedDictionary<string, string> Applied => _all.Applied;

    /// <summary>Each stack's part of the account, indexed by site number.</summary>
    public IReadOnlyList<Site> Sites => [_all, .. _all.LaterSites];

    /// <summary>Returns the stack's part of the account (its site). The site is assigned on first use and never changes.</summary>
    public Site SiteOf(string stack)
    {
        if (Sites.FirstOrDefault(site => site.Stack == stack) is { } known) return known;

        if (_all.Stack is null) _all.Stack = stack;
        else _all.LaterSites.Add(new() { Number = Sites.Count, Stack = stack });
        MarkChanged();
        return Sites[^1];
    }

    public Site SiteOfInstance(string id) => Sites[Instances.Find(instance => instance.Id == id)?.Site ?? 0];

    /// <summary>Returns the running instances of one stack's slots.</summary>
    public IEnumerable<InventoryInstance> SlotsOf(Site site) =>
        Instances.Where(instance => instance.Site == site.Number && instance.Slot.Length > 0 && instance.Runs);

    /// <summary>Returns one stack's running slot instances that have a DNS record in its private hosted zone.</summary>
    public IEnumerable<InventoryInstance> SlotsWithDns(Site site) => SlotsOf(site).ExceptBy(site.UnnamedInstances ?? [], each => each.Id);

    /// <summary>
    /// Returns the address of a stack's load balancer. The first stack has a fixed address. Later stacks get theirs from the same pool as
    /// slots.
    /// </summary>
    public string BalancerAddressOf(Site site) => site.Number == 0 ? Address(BalancerOctet) : AddressOf(site.Key("balancer"));

    public IEnumerable<string> FargateAddresses => Enumerable.Range(1, BalancerOctet - 1).Select(Address);

    public void MarkChanged() => world.State.Changed(Name);

    /// <summary>The Availability Zones in which nothing can be launched.</summary>
    public SortedSet<string> ClosedZones => _all.ClosedZones;

    /// <summary>Returns the running instance of a slot or another Auto Scaling group, or null if none is running.</summary>
    public InventoryInstance? InstanceOf(string group) => Instances.Find(instance => instance.Group == group && instance.Runs);

    /// <summary>Returns the IAM permission required for an action on an instance, with the instance's tags as condition keys.</summary>
    /// <param name="tagKey">Prefix of the tags' condition keys, e.g. <c>aws:ResourceTag/</c>.</param>
    public Right PermissionOn(string instanceId, string region, string action, string tagKey)
    {
        var tags = Instances.Find(instance => instance.Id == instanceId)?.Tags ?? [];
        return new Right(
            action,
            $"arn:aws:ec2:{region}:{World.Account}:instance/{instanceId}",
            tags.ToDictionary(tag => tagKey + tag.Key, tag => tag.Value));
    }

    /// <summary>
    /// Returns the slot's loopback address, 127.A.B.C. A and B are derived from the path of the state folder, so that two embedded AWS
    /// processes do not share addresses. C is assigned to the slot permanently and is never reused.
    /// </summary>
    public string AddressOf(string slot)
    {
        if (!_all.SlotIndexes.TryGetValue(slot, out var index)) _all.SlotIndexes.Add(slot, index = _all.SlotIndexes.Count);
        return Address(FirstHost + index);
    }

    /// <summary>Returns whether the network has enough addresses for these slots and all previously created slots.</summary>
    public bool HasAddressesFor(IEnumerable<string> slots) => _all.SlotIndexes.Keys.Union(slots).Count() <= LastHost - FirstHost + 1;

    private string Address(int host) => $"{StateRelocation.AddressPrefixOf(world.Folder)}{host}";

    public string VolumeFolder(string slot) => Path.Combine(world.Folder, "volumes", slot);

    /// <summary>Returns an id in EC2's format. Within one embedded AWS, the same mock id always produces the same result.</summary>
    public string IdFor(string prefix, string? mockId)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{_all.Origin ?? world.Folder}\n{mockId}"));
        return $"{prefix}-0{Convert.ToHexStringLower(hash.AsSpan(0, HashBytes))}";
    }

    /// <summary>Returns a new random id for a replacement resource.</summary>
    public string NewId(string prefix) => $"{prefix}-0{world.Random.NextUInt64():x16}";

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _all);

    public void Read(JsonElement json)
    {
        _all = json.Deserialize<Contents>() ?? throw new JsonException("it is empty");
        _all.Origin ??= world.State.Relocation?.FormerFolders.FirstOrDefault();

        // State saved in format 6 or earlier does not record whether an instance is Spot. On AWS, the releases that used those formats
        // launched Spot instances in every group with a mixed instances policy.
        foreach (var (index, instance) in Instances.Index().ToList())
            if (Groups.GetValueOrDefault(instance.Group) is { LaunchesSpot: true, OnDemandShare: null })
                Instances[index] = instance with { IsSpot = true };
    }

    /// <summary>
    /// The saved inventory. It also holds the first stack's properties, because earlier releases saved them at the top level.
    /// </summary>
    private sealed class Contents : Site
    {
        public List<InventoryInstance> Instances { get; init; } = [];
        public List<InventoryVolume> Volumes { get; init; } = [];
        public List<InventoryTemplate> Templates { get; init; } = [];
        public SortedDictionary<string, GroupTemplate> Groups { get; init; } = [];
        public SortedDictionary<string, string> Applied { get; init; } = [];
        public SortedDictionary<string, int> SlotIndexes { get; init; } = [];
        public SortedSet<string> ClosedZones { get; init; } = [];
        public List<Site> LaterSites { get; init; } = [];

        /// <summary>
        /// The original path of the state folder, if the folder has moved. Resource ids are derived from this path and must not change.
        /// </summary>
        public string? Origin { get; set; }
    }
}
