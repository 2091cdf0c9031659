using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Pinning;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Images.Pinning;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Features.History;

/// <summary>
/// The configuration that a checkout or a commit declares. The stack, the nodes, the definitions in <c>cluster/</c> and Kibana each have a
/// manifest: a list of their settings and file hashes. Each manifest is read once, on first use.
/// </summary>
internal sealed class Configuration(QuorumSettings settings)
{
    public static readonly Item PlatformItem = new(ItemKind.Setting, "ImagePlatform");
    public static readonly Item HttpsCertificateItem = new(ItemKind.Setting, "httpsCertificate");

    public QuorumSettings Settings => settings;

    /// <summary>What is missing from each of a commit's folders. Reading a manifest of such a folder throws.</summary>
    public ILookup<string, Problem>? UnreadableFolders { get; init; }

    public IReadOnlyList<Definition> Declared => field ??= ClusterDeclarations.Read(RequireReadable(SourceFolders.Definitions));

    /// <summary>The entries of <c>users.yml</c>. They can be read although a file in a subfolder of <c>cluster/</c> is refused.</summary>
    public IReadOnlyList<Definition> Users => field ??=
    [
        .. ClusterDeclarations.Read(RequireReadable(SourceFolders.Definitions), onlyForUsers: true).Where(each => each.Account is not null),
    ];

    public Manifest Stack =>
        field ??= new([.. StackSettings(), .. GroupSettings(), .. FileItems.ForInfra(RequireReadable(SourceFolders.Infra).Root)]);

    public Manifest Nodes => field ??= ManifestForNodes(PlannedNode.Of(settings.Infra.Slots));

    /// <summary>The items of <see cref="Nodes"/> that follow from the stack's settings. The image's files are not read.</summary>
    public Manifest Slots => new(SlotItems(PlannedNode.Of(settings.Infra.Slots)));

    public Manifest Definitions =>
        field ??= new(Declared.Select(each => (new Item(ItemKind.Definition, $"{each.Id}"), Manifest.HashPrefix + each.Hash)));

    public Manifest Kibana =>
        field ??= new(settings.Kibana
            ? [PinOf(BaseLock.KibanaOf(settings)), .. FileItems.ForKibana(RequireReadable(SourceFolders.Kibana))]
            : []);

    public Manifest FullManifest => Manifest.Join(Stack, Nodes, Definitions, Kibana);

    private List<(Item, string)> ImageItems => field ??= [.. ImageSettings(), .. FileItems.ForNodes(RequireReadable(SourceFolders.Nodes))];

    /// <summary>
    /// Lists the settings and file hashes of the given nodes. The caller supplies the nodes because, if <c>ProvisionInfra</c> is skipped,
    /// the nodes that exist in AWS may differ from the nodes in the profile.
    /// </summary>
    public Manifest ManifestForNodes(IEnumerable<PlannedNode> nodes) => new([.. ImageItems, .. SlotItems(nodes)]);

    private IEnumerable<(Item, string)> SlotItems(IEnumerable<PlannedNode> nodes)
    {
        var groups = nodes.OrderBy(node => node.Slot, StringComparer.Ordinal).GroupBy(node => node.Group);
        return StackItemsNeedingRoll().Concat(groups.SelectMany(GroupItems));
    }

    public static Item BaseImagePinItem(string product) => new(ItemKind.Setting, $"the pinned base image of {product}");

    private QuorumSettings RequireReadable(string folder) =>
        Problem.ToException(UnreadableFolders?[folder] ?? []) is { } missing ? throw missing : settings;

    /// <summary>Lists the stack settings whose changes take full effect only after a roll.</summary>
    private IEnumerable<(Item, string)> StackItemsNeedingRoll()
    {
        if (settings.Infra.LoadBalancer) yield return (new(ItemKind.Shape, "the health check of the load balancer"), Manifest.Hash());
        if (settings is { Cloud: CloudKind.Local, Infra.BackupBucket: not "" })
            yield return (new(ItemKind.Shape, "the folder for backups"), Manifest.Hash());

        foreach (var group in settings.Infra.Slots.Where(slot => !slot.Balanced).Select(slot => slot.Group).Distinct())
            yield return (new(ItemKind.Shape, $"the load balancing of the group {group}"), "off");
    }

    private IEnumerable<(Item, string)> StackSettings()
    {
        var infra = AmiLock.Pinned(settings);

        // List the names of the node groups as a setting. Otherwise, a group that sets no option would not appear in the history.
        yield return (new(ItemKind.Setting, nameof(infra.NodeGroups)), TextOf(infra.Groups.Select(each => each.Name)));
        foreach (var key in InfraConfigKeys.All.Where(key => !key.Option.IsSetByPipeline && key.Property.Name != nameof(infra.NodeGroups)))
        {
            // Boot commands and the URLs of the state backend and secrets provider may contain a password, so only a hash is stored.
            var value = key.Get(infra);
            var isHidden = key.Property.Name is nameof(infra.BootCommands) or nameof(infra.StateBackend) or nameof(infra.SecretsProvider);
            yield return (
                new(ItemKind.Setting, Setting.FindByKey(key.Name)?.Parameter ?? key.Name),
                isHidden ? Manifest.Hash(value) : value);
        }
    }

    private IEnumerable<(Item, string)> GroupSettings() =>
        from each in settings.NodeGroups == "" ? [] : settings.Infra.Groups
        from key in NodeGroup.Keys
        let value = key.GetValue(each)
        where value is not null
        select (new Item(ItemKind.GroupSetting, $"{nameof(settings.NodeGroups)}.{each.Name}.{key.Name}"), TextOf(value));

    private IEnumerable<(Item, string)> ImageSettings()
    {
        var version = settings.ElasticsearchVersion;

        yield return (new(ItemKind.Setting, nameof(settings.ElasticsearchVersion)), version);
        yield return (new(ItemKind.Setting, nameof(settings.BaseImage)), settings.BaseImage.Replace($":{version}", ":VERSION"));
        yield return PinOf(settings);
        yield return (PlatformItem, settings.Platform);
    }

    private static (Item, string) PinOf(QuorumSettings image)
    {
        var digest = BaseLock.Read(image.Root).DigestOf(image.BaseImage, requirePinned: false);
        return (BaseImagePinItem(image.Product), Manifest.Hash(digest ?? ""));
    }

    private static IEnumerable<(Item, string)> GroupItems(IGrouping<string, PlannedNode> group)
    {
        var node = group.First();
        (ItemKind Kind, string What, string Value)[] items =
        [
            (ItemKind.Task, "heap", node.HeapMiB is { } heap ? $"{heap}m" : ""),
            (ItemKind.Task, "attributes", TextOf(node.Attributes)),
            (ItemKind.Shape, "roles", TextOf(node.Roles)),
            (ItemKind.Shape, NodeItems.InstanceType, node.InstanceType),
            (ItemKind.Shape, NodeItems.Slots, TextOf(group.Select(each => each.Slot))),
        ];
        return from item in items
               where item.Value != ""
               select (NodeItems.OfGroup(item.Kind, item.What, node.Group), item.Value);
    }

    private static string TextOf(object value) => value switch
    {
        IReadOnlyDictionary<string, string> map => TextOf(map.Select(pair => $"{pair.Key}={pair.Value}")),
        IEnumerable<string> list => string.Join(',', list.Order(StringComparer.Ordinal)),
        _ => $"{value}",
    };
}
