using Quorum.Base.Clients.Elasticsearch.Client;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Verdicts;

/// <summary>Checks that Plan and a real node accept and reject the same generated files in <c>cluster/</c>.</summary>
internal static class VerdictTests
{
    private const int Seed = 1, Rounds = 40;

    public static readonly EndToEndTest EndToEndCase =
        new("verdicts", "Plan accepts a generated definition just if a node does", CompareAsync);

    private static async Task<EndToEndResult> CompareAsync(Lab lab)
    {
        using var http = await lab.HttpAsync();
        var run = new VerdictRun(new ElasticsearchClient(http, [http.BaseAddress!]), "quorum", Seed);

        // Some generated definitions use deprecated features, as real definitions do.
        await DeprecationWatch.IgnoringAsync(async () =>
        {
            await run.RunAsync(Rounds, lab.Cancellation);
            return run;
        });

        Require(run.Differences is [], string.Join('\n', run.Differences.Prepend(run.Summary)));
        return new(run.Summary);
    }
}
