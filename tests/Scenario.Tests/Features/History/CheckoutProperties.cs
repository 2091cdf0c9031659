using Quorum.Base.Clients.Changes;
using Quorum.LocalCloud.Ssm;
using Quorum.Models.Kernel;

namespace Quorum.Scenarios.Features.History;

/// <summary>Shared helpers for the property tests in which the checkout differs from the deployed cluster.</summary>
internal static class CheckoutProperties
{
    private const int MaxFailuresShown = 2;

    /// <summary>A cluster with documents, a snapshot and a declared pipeline, deployed from a commit on main.</summary>
    public static readonly Shape StartShape = Edits.StartShape.Then("from a commit", async lab =>
    {
        lab.Copy.Write("cluster/ingest/tidy.json", """{"processors":[]}""");
        lab.Commit("Start");
        lab.Git("tag", "start");
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    });

    /// <summary>Excludes changes of the name, region or account, because they select a different cluster.</summary>
    public static IEnumerable<History> Histories =>
        History.All.Where(history => !((string[])["ClusterName", "DeployRegion", "DeployAccount"]).Any(history.Name.Contains));

    /// <summary>Commits the files of <see cref="StartShape"/> with one edit, or with none.</summary>
    /// <returns>The commit's id.</returns>
    public static string Commit(Lab lab, Edit? edit)
    {
        lab.Git("restore", "--source", "start", "--staged", "--worktree", ".");
        edit?.Apply(lab);
        return lab.Commit($"{edit}.");
    }

    /// <summary>Plants a bug by deleting the deployment records that the guards read.</summary>
    public static void DeleteDeploymentRecords(Lab lab) => lab.World.Do(
        () => lab.World.Get<ParameterStore>().Delete(lab.Settings.ParameterPath + RecordName.Deployed));

    /// <summary>Runs each history in its own lab, with a test variant that the random seed selects.</summary>
    /// <param name="run">Returns false for a history that cannot happen, because Deploy refuses one of its commits.</param>
    /// <param name="max">The maximum number of histories to run, not counting those that cannot happen.</param>
    public static async Task RunAsync<T>(string property, IEnumerable<History> histories, int max, Func<Lab, History, T, Task<bool>> run)
        where T : struct, Enum
    {
        var random = new SeededRandom(SampleSeed.Value).Fork(property);
        var variants = Enum.GetValues<T>();
        var (completed, failures) = (0, new List<string>());
        foreach (var history in histories.OrderBy(_ => random.NextUInt64()).TakeWhile(_ => completed < max))
        {
            var variant = variants[random.NextUInt64() % (ulong)variants.Length];
            await using var lab = await Lab.OpenAsync(StartShape);
            try
            {
                if (await run(lab, history, variant)) completed++;
            }
            catch (GuaranteeViolatedException violation)
            {
                completed++;
                var printed = failures.Count < MaxFailuresShown ? $"\n{lab.Transcript}" : "";
                failures.Add($"{history.Name}, {variant}: {violation.Message}{printed}");
            }
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {completed} histories of the property test for {property}");
        Assert.NotEqual(0, completed);
        Assert.True(failures is [], $"{failures.Count} of {completed} histories failed.\n{string.Join('\n', failures)}");
    }
}
