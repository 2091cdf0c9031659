using Quorum.Elasticsearch;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real.Verdicts;

/// <summary>Plan's verdict on generated files of <c>cluster/</c>, against that of one real node.</summary>
internal static class VerdictTests
{
    private const int Seed = 1, Rounds = 40;

    public static readonly RealTrial SameAsTheNode =
        new("verdicts", "Plan accepts a generated definition just if a node does", CompareAsync);

    private static async Task<Sight> CompareAsync(Lab lab)
    {
        using var http = await lab.HttpAsync();
        var run = new VerdictRun(new ElasticsearchClient(http, [http.BaseAddress!]), "quorum", Seed);

        // Some generated definitions are deprecated, as people's are.
        await DeprecationWatch.IgnoringAsync(async () =>
        {
            await run.RunAsync(Rounds, lab.Cancellation);
            return run;
        });

        Require(run.Differences is [], string.Join('\n', run.Differences.Prepend(run.Summary)));
        return new(run.Summary);
    }
}
