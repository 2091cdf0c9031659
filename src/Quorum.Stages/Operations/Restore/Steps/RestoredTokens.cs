using Quorum.Base.Clients.Elasticsearch.Client;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Operations.Restore.Steps;

/// <summary>Deletes the service tokens that a restore has revived, and reports those that it has removed.</summary>
internal sealed class RestoredTokens(ElasticsearchClient superuser, SecurityNote before, Dictionary<string, string> restored)
{
    private const string IdPrefix = "service_account_token-";

    /// <param name="isRestoredAsAsked">True for another cluster's snapshot and a lost security index, whose tokens are only listed.</param>
    public async Task<List<Problem>> DeleteRevivedAsync(bool isRestoredAsAsked, CancellationToken cancellation)
    {
        var revived = TokensIn(before.RevertedIn(restored));
        var deleted = isRestoredAsAsked || before.Versions is null ? [] : revived;
        foreach (var token in deleted) await superuser.DeleteServiceTokenAsync(token, cancellation);

        var lost = TokensIn((before.Versions ?? []).Except(restored).Select(each => each.Key));
        var deletion = Superuser.Curl("DELETE", "/_security/service/NAMESPACE/SERVICE/credential/token/NAME");
        Problem?[] problems =
        [
            Describe("the snapshot lacks these service tokens, so they no longer work and must be created again", lost),
            Describe("the restore brought back these deleted service tokens, so Quorum has deleted them again", deleted),
            Describe("a restore can bring back deleted service tokens. Review these", revived.Except(deleted)) is { } unknown
                ? unknown with { Remedy = $"to delete a token: {deletion}", IsWarning = isRestoredAsAsked }
                : null,
        ];
        return [.. problems.OfType<Problem>()];
    }

    /// <summary>Leaves out the tokens of Quorum's own Kibana, which the restore replaces by itself.</summary>
    private static Problem? Describe(string what, IEnumerable<string> tokens)
    {
        var list = string.Join(", ", tokens.Where(token => !token.StartsWith("elastic/kibana/quorum-", StringComparison.Ordinal)));
        return list == "" ? null : Problem.Warning($"{what}: {list}", Remedy.None);
    }

    private static List<string> TokensIn(IEnumerable<string> ids) =>
    [
        .. ids.Where(id => id.StartsWith(IdPrefix, StringComparison.Ordinal)).Select(id => id[IdPrefix.Length..])
            .Order(StringComparer.Ordinal),
    ];
}
