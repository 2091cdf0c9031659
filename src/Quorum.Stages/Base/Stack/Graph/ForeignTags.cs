using Quorum.Infra;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Graph;

/// <summary>Identifies tags that others have added. A tag is foreign if the stack has never set its key.</summary>
/// <param name="stack">Null if the stack does not exist or is unknown.</param>
internal sealed class ForeignTags(InfraConfig declared, ResourceGraph? stack)
{
    private readonly HashSet<string> _ownKeys = [.. TagRules.KeysOf(declared), .. StackTags.KeysOf(stack?.Resources ?? [])];

    public IReadOnlyList<string> IgnoredBefore { get; } = stack is null ? [] : StackTags.IgnoredBy(stack);

    public bool IsForeign(string pattern) => !_ownKeys.Any(key => TagRules.Covers(pattern, key));

    /// <summary>
    /// Returns the tag keys that the next stack update must leave alone: those in the option ignoreTags, and those that others have added
    /// in AWS. Keys that others added are remembered between updates, so that Quorum does not delete their tags.
    /// </summary>
    /// <param name="newForeignKeys">The keys that others have added since the last update.</param>
    public string[] KeysToIgnore(params IEnumerable<string> newForeignKeys) =>
        [.. declared.IgnoreTags.Union(IgnoredBefore.Where(IsForeign)).Union(newForeignKeys).Order(StringComparer.Ordinal)];
}
