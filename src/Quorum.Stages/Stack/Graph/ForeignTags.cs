using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>Identifies tags that others have added. A tag is foreign if the stack has never set its key.</summary>
/// <param name="stack">Null if the stack does not exist or is unknown.</param>
internal sealed class ForeignTags(InfraConfig declared, ResourceGraph? stack)
{
    private readonly HashSet<string> _ownKeys = [.. TagRules.KeysOf(declared), .. StackTags.KeysOf(stack?.Resources ?? [])];

    public IReadOnlyList<string> IgnoredBefore { get; } = stack is null ? [] : StackTags.IgnoredBy(stack);

    public bool IsForeign(string pattern) => !_ownKeys.Any(key => TagRules.Covers(pattern, key));

    /// <summary>
    /// Returns the tag keys that the next update ignores. The key of a tag added outside Quorum stays ignored even if the user removes it
    /// from ignoreTags.
    /// </summary>
    /// <param name="noticed">The foreign tag keys found since the last update.</param>
    public string[] Ignored(params IEnumerable<string> noticed) =>
        [.. declared.IgnoreTags.Union(IgnoredBefore.Where(IsForeign)).Union(noticed).Order(StringComparer.Ordinal)];
}
