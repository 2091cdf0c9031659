using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Resources;

/// <summary>What one version of a launch template starts.</summary>
/// <param name="Content">Hash of its inputs, its own tags left out: they make no version.</param>
/// <param name="Profile">Instance profile's name; empty for an instance without one.</param>
/// <param name="Capabilities">What its ECS agent registers; null when that is not known.</param>
/// <param name="ReportsBytes">Whether its start-up script has <c>DiskUsedBytes</c> and the metrics that came with it.</param>
public sealed record TemplateVersion(
    long Number, string Content, string Type, string ImageId, string Profile, string[]? Capabilities = null, bool ReportsBytes = false)
{
    /// <summary>Whether its start-up script tells the age of each repository's snapshots in minutes.</summary>
    public bool ReportsMinutes { get; init; }
}

/// <param name="Versions">From 1; the last one is the default, as infra/ wants it.</param>
public sealed record InventoryTemplate(
    string Id, string Name, SortedDictionary<string, string> Tags, DateTimeOffset CreatedAt, List<TemplateVersion> Versions)
{
    public TemplateVersion Latest => Versions[^1];
}

/// <summary>What an Auto Scaling group of one instance starts next.</summary>
public sealed record GroupTemplate(string TemplateId, long Version)
{
    /// <summary>Of the Auto Scaling group; null in a state that is older than this property.</summary>
    public string? Name { get; init; }

    /// <summary>Subnet → zone: where it may start.</summary>
    public SortedDictionary<string, string> Subnets { get; init; } = [];

    /// <summary>The instance types that it tries in turn; null when it takes the template's.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string[]? Types { get; init; }

    /// <summary>Its desired capacity is 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsEmpty { get; init; }

    /// <summary>The On-Demand percentage of its mixed policy. States up to format 6 lack it, and their releases sent 0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? OnDemandShare { get; init; }

    /// <summary>Auto Scaling rounds the number of On-Demand instances up, so only a share of 0 gives one Spot instance.</summary>
    internal bool LaunchesSpot => Types is not null && OnDemandShare is null or 0;

    /// <summary>A target group that is attached to it was deleted, so every launch fails.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksTargetGroup { get; init; }
}

/// <summary>One EC2 instance, of an Auto Scaling group. A slot's instance is also a container instance of its cluster.</summary>
/// <param name="Slot">Empty for others, e.g. the bastion.</param>
public sealed record InventoryInstance(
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

    /// <summary>The key of its group: of the slot, or of the instance's name.</summary>
    public string Group => Resources.Site.Key(Site, Slot.Length > 0 ? Slot : Name);

    public InventoryInstance From(string templateId, TemplateVersion version) => this with
    {
        TemplateId = templateId,
        TemplateVersion = version.Number,
        Type = version.Type,
        ImageId = version.ImageId,
        Profile = version.Profile,
    };

    /// <summary>Its own tags and those that EC2 adds for the launch template.</summary>
    public SortedDictionary<string, string> AllTags() => new(Tags, StringComparer.Ordinal)
    {
        ["aws:ec2launchtemplate:id"] = TemplateId,
        ["aws:ec2launchtemplate:version"] = $"{TemplateVersion}",
    };
}

public sealed record InventoryVolume(
    string Id, string Slot, string Zone, int SizeGiB, string Type, bool Encrypted, SortedDictionary<string, string> Tags,
    DateTimeOffset CreatedAt)
{
    /// <inheritdoc cref="Resources.Site.Number"/>
    public int Site { get; init; }

    /// <summary>Null for a volume that was made empty.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EbsSnapshot? Origin { get; init; }

    /// <summary>The key of its slot's group.</summary>
    internal string Group => Resources.Site.Key(Site, Slot);
}

public sealed record EbsSnapshot(string Id, DateTimeOffset StartedAt);

/// <summary>A network load balancer with its one listener and target group.</summary>
/// <param name="Slots">The keys of the groups that register each instance they start.</param>
public sealed record InventoryBalancer(
    int Port, int TargetPort, int CheckPort, int CheckSeconds, int Threshold, IReadOnlyList<string> Slots)
{
    public bool DoesTheSameAs(InventoryBalancer? other) =>
        other is not null && this with { Slots = other.Slots } == other && Slots.SequenceEqual(other.Slots);
}

/// <summary>The EC2 resources of the account. A slot is known by its <see cref="Site.Key(string)"/>.</summary>
public sealed class Inventory(World world) : IStatePart
{
    private const int BalancerHost = 10, FirstHost = 11, LastHost = 254, HashBytes = 8;
    private Contents _all = new();

    public string Name => "inventory";

    public List<InventoryInstance> Instances => _all.Instances;

    public List<InventoryVolume> Volumes => _all.Volumes;

    public List<InventoryTemplate> Templates => _all.Templates;

    /// <summary>Slot, or name of another group → what it starts next.</summary>
    public SortedDictionary<string, GroupTemplate> Groups => _all.Groups;

    /// <summary>The URNs that a release up to format 4 has applied. It is empty once the account has learned its resources.</summary>
    public SortedDictionary<string, string> Applied => _all.Applied;

    /// <summary>By their numbers.</summary>
    public IReadOnlyList<Site> Sites => [_all, .. _all.LaterSites];

    /// <summary>A stack gets its site when it is first asked for, and keeps it.</summary>
    public Site SiteOf(string stack)
    {
        if (Sites.FirstOrDefault(site => site.Stack == stack) is { } known) return known;

        if (_all.Stack is null) _all.Stack = stack;
        else _all.LaterSites.Add(new() { Number = Sites.Count, Stack = stack });
        Changed();
        return Sites[^1];
    }

    public Site SiteOfInstance(string id) => Sites[Instances.Find(instance => instance.Id == id)?.Site ?? 0];

    /// <summary>The running instances of a site's slots.</summary>
    public IEnumerable<InventoryInstance> SlotsOf(Site site) =>
        Instances.Where(instance => instance.Site == site.Number && instance.Slot.Length > 0 && instance.Runs);

    /// <summary>The running instances of a site's slots whose names are in its private zone.</summary>
    public IEnumerable<InventoryInstance> NamedSlotsOf(Site site) => SlotsOf(site).ExceptBy(site.UnnamedInstances ?? [], each => each.Id);

    /// <summary>A later site's balancer takes its address as a slot does.</summary>
    public string BalancerAddressOf(Site site) => site.Number == 0 ? Address(BalancerHost) : AddressOf(site.Key("balancer"));

    public IEnumerable<string> FargateAddresses => Enumerable.Range(1, BalancerHost - 1).Select(Address);

    public void Changed() => world.State.Changed(Name);

    /// <summary>Zones in which nothing new starts.</summary>
    public SortedSet<string> ClosedZones => _all.ClosedZones;

    /// <summary>The running instance of a slot or another group; null when there is none now.</summary>
    public InventoryInstance? InstanceOf(string group) => Instances.Find(instance => instance.Group == group && instance.Runs);

    /// <summary>The right to do something with one instance; its tags are conditions.</summary>
    /// <param name="tagKey">Prefix of the tags' condition keys, e.g. <c>aws:ResourceTag/</c>.</param>
    public Right RightOn(string instanceId, string region, string action, string tagKey)
    {
        var tags = Instances.Find(instance => instance.Id == instanceId)?.Tags ?? [];
        return new Right(
            action,
            $"arn:aws:ec2:{region}:{World.Account}:instance/{instanceId}",
            tags.ToDictionary(tag => tagKey + tag.Key, tag => tag.Value));
    }

    /// <summary>
    /// The slot's loopback address, 127.A.B.C. A and B come from the folder's path, so that two worlds do not share addresses. C is never
    /// reused: an address stays with its slot.
    /// </summary>
    public string AddressOf(string slot)
    {
        if (!_all.SlotIndexes.TryGetValue(slot, out var index)) _all.SlotIndexes.Add(slot, index = _all.SlotIndexes.Count);
        return Address(FirstHost + index);
    }

    /// <summary>Whether these slots and all earlier ones fit into the network.</summary>
    public bool HasAddressesFor(IEnumerable<string> slots) => _all.SlotIndexes.Keys.Union(slots).Count() <= LastHost - FirstHost + 1;

    private string Address(int host) => $"{Relocation.NetworkOf(world.Folder)}{host}";

    public string VolumeFolder(string slot) => Path.Combine(world.Folder, "volumes", slot);

    /// <summary>An id as EC2 makes them, the same for the same mock id in this world.</summary>
    public string IdFor(string prefix, string? mockId)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{_all.Origin ?? world.Folder}\n{mockId}"));
        return $"{prefix}-0{Convert.ToHexStringLower(hash.AsSpan(0, HashBytes))}";
    }

    /// <summary>A new id, for what is replaced by another of its kind.</summary>
    public string NewId(string prefix) => $"{prefix}-0{world.Random.NextUInt64():x16}";

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _all);

    public void Read(JsonElement json)
    {
        _all = json.Deserialize<Contents>() ?? throw new JsonException("it is empty");
        _all.Origin ??= world.State.Relocation?.FormerFolders.FirstOrDefault();

        // States up to format 6 know no purchase option. On AWS, their groups with a mixed policy have Spot instances.
        foreach (var (index, instance) in Instances.Index().ToList())
            if (Groups.GetValueOrDefault(instance.Group) is { LaunchesSpot: true, OnDemandShare: null })
                Instances[index] = instance with { IsSpot = true };
    }

    /// <summary>It is also the first site, whose properties released states have in this place.</summary>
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

        /// <summary>The first folder of state that has moved: ids are derived from it, and must stay.</summary>
        public string? Origin { get; set; }
    }
}
