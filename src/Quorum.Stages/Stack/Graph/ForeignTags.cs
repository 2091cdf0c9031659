using Quorum.Infra;
using Quorum.Infra.Config;
using Quorum.Provisioning;

namespace Quorum.Stack.Graph;

/// <summary>Tells which tags belong to somebody else. Those are the tags whose keys the stack has never set.</summary>
/// <param name="stack">Null when there is none, or when it is not known.</param>
internal sealed class ForeignTags(InfraConfig declared, ResourceGraph? stack)
{
    private readonly HashSet<string> _ownKeys = [.. TagRules.KeysOf(declared), .. StackTags.KeysOf(stack?.Resources ?? [])];

    public IReadOnlyList<string> IgnoredBefore { get; } = stack is null ? [] : StackTags.IgnoredBy(stack);

    public bool IsForeign(string pattern) => !_ownKeys.Any(key => TagRules.Covers(pattern, key));

    /// <summary>Returns what the next update ignores. A key stays ignored, also when it is no longer declared.</summary>
    /// <param name="noticed">Keys of others that were found since the last update.</param>
    public string[] Ignored(params IEnumerable<string> noticed) =>
        [.. declared.IgnoreTags.Union(IgnoredBefore.Where(IsForeign)).Union(noticed).Order(StringComparer.Ordinal)];
}
