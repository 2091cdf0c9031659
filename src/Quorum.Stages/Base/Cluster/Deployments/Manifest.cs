using Quorum.Foundation;

namespace Quorum.Base.Cluster.Deployments;

/// <summary>
/// Lists the settings and files deployed to one part of a cluster, such as its stack or its nodes. Each entry has a value or a hash. The
/// values of secrets are never included.
/// </summary>
internal sealed class Manifest(IEnumerable<(Item Item, string Value)> items)
{
    public const char HashPrefix = '#';

    private readonly Dictionary<Item, string> _values = items.DistinctBy(each => each.Item).ToDictionary();

    public static Manifest Empty { get; } = new([]);

    /// <summary>A hash of all deployed items. The deployment history stores the list of items under this key.</summary>
    public string Id => field ??= ShortHash.Of(ToStored().Select(item => $"{item.Key}={item.Value}"));

    public string? this[Item item] => _values.GetValueOrDefault(item);

    public static string Hash(params IEnumerable<string> lines) => HashPrefix + ShortHash.Of(lines);

    public static Manifest Join(params Manifest[] parts) =>
        new(parts.SelectMany(part => part._values).Select(item => (item.Key, item.Value)));

    public static Manifest OfSecrets(IEnumerable<KeyValuePair<string, long>> versions) =>
        new(versions.Select(secret => (new Item(ItemKind.Secret, secret.Key), $"{secret.Value}")));

    /// <summary>Parses a stored list of deployed items, ignoring item kinds that a later Quorum release has added.</summary>
    public static Manifest FromStored(IReadOnlyDictionary<string, string> stored) => new(
        from item in stored
        let words = item.Key.Split(' ', 2)
        where Enum.IsDefined(typeof(ItemKind), words[0])
        select (new Item(Enum.Parse<ItemKind>(words[0]), words[^1]), item.Value));

    public SortedDictionary<string, string> ToStored() =>
        new(_values.ToDictionary(item => $"{item.Key.Kind} {item.Key.Name}", item => item.Value), StringComparer.Ordinal);

    /// <summary>
    /// Lists the items that differ in the next deployment. If different Quorum releases ran the two deployments, a setting that only one
    /// release knows is ignored.
    /// </summary>
    public List<Difference> ChangesTo(Manifest next) =>
    [
        .. from item in _values.Keys.Union(next._values.Keys).OrderBy(item => item.Kind).ThenBy(item => item.Name, StringComparer.Ordinal)
           where this[item] != next[item]
           where item.Kind != ItemKind.Setting || (this[item] is not null && next[item] is not null)
           select new Difference(item, this[item], next[item]),
    ];

    public Manifest Apply(IEnumerable<Difference> changes)
    {
        var values = new Dictionary<Item, string>(_values);
        foreach (var change in changes)
        {
            if (change.To is null) values.Remove(change.Item);
            else values[change.Item] = change.To;
        }

        return new(values.Select(item => (item.Key, item.Value)));
    }

    /// <summary>Returns one line of text for each change.</summary>
    /// <param name="describe">Formats a change, if its own text is not enough.</param>
    public IEnumerable<string> Describe(Manifest next, Func<Difference, string>? describe = null) =>
        ChangesTo(next).Where(change => !change.Item.IsDerived).Select(describe ?? (change => $"{change}"));
}
