using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Sharing;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Images;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Verification;

/// <summary>
/// Refuses a version change that the cluster does not survive. Every stage and every preview asks here, so that none promises what another
/// refuses.
/// </summary>
internal sealed class UpgradeCheck(StageContext context)
{
    private string Wanted => context.Settings.ElasticsearchVersion;

    /// <summary>The version alone: needs no cluster, so it is also asked of an embedded AWS that does not run.</summary>
    /// <exception cref="StageException">It has a known problem.</exception>
    public void RequireVersion()
    {
        if (new VersionStep(context.Settings, []).FindRefusal() is { } refusal) throw refusal.ToException();
    }

    /// <summary>Before a new major version: all that the cluster holds must start with it. Asked before anything is stopped.</summary>
    /// <param name="use">A preview asks as the user that may only look.</param>
    /// <returns>Null when the major version stays or has been begun.</returns>
    internal async Task<UpgradeData?> ReadDataAsync(ProvisionedCluster cluster, ClusterUse use, CancellationToken cancellation)
    {
        var major = ElasticsearchVersion.Parse(Wanted).Major;
        var running = await RunningAsync(cancellation);
        if (running.Count == 0 || running.Any(version => ElasticsearchVersion.Parse(version).Major >= major)) return null;
        try
        {
            var client = await cluster.ClientAsync(use, cancellation);
            var question = new FactKey(FactCategory.Conclusion, (typeof(UpgradeObstacles), use));
            var found = context.Facts.ReadAsync(question, () => UpgradeObstacles.ReadAsync(client, major, cancellation), cancellation);
            return new(context.Settings, major, await found);
        }
        catch (ElasticsearchException away)
        {
            throw new StageException(
                $"Quorum could not check whether the data is compatible with Elasticsearch {Wanted}: {away.Message}",
                $"check the cluster with {Advice.Status}; repeat your command when the cluster responds",
                away);
        }
    }

    /// <summary>The same questions as a checklist, none of which stops the next; empty when the version stays and has no problem.</summary>
    /// <param name="cluster">Null when nothing is provisioned.</param>
    public async Task<string> ChecklistAsync(ProvisionedCluster? cluster, CancellationToken cancellation)
    {
        var list = new StringBuilder();
        await AskAsync(async () =>
        {
            var step = await ReadStepAsync(cancellation);
            Add(step.FindRefusal(), step.Describe());
        });
        await AskAsync(async () =>
        {
            var data = cluster is null ? null : await ReadDataAsync(cluster, ClusterUse.Smoke, cancellation);
            if (data is not null) Add(data.FindRefusal(), data.Describe());
        });
        return list.ToString();

        void Add(Problem? refusal, string answer) =>
            list.AppendLine(refusal is null ? $"[OK] version check: {answer}" : $"[NG] {refusal.ToException()}");

        async Task AskAsync(Func<Task> question)
        {
            try
            {
                await question();
            }
            catch (StageException unanswered)
            {
                list.AppendLine($"[NG] {unanswered}");
            }
        }
    }

    /// <summary>Returns the versions that the slots run. After a <c>Destroy</c>, those that wrote the kept volumes count.</summary>
    internal async Task<IReadOnlyList<string>> RunningAsync(CancellationToken cancellation) =>
        (await ReadStepAsync(cancellation)).RunningVersions;

    internal async Task<VersionStep> ReadStepAsync(CancellationToken cancellation)
    {
        var running = await context.DeployedImages.VersionsAsync(cancellation);
        if (running.Count > 0) return new(context.Settings, running);

        return new(context.Settings, (await context.Deployed.ReadAsync(cancellation)).KeptVersions ?? [], AreOfKeptVolumes: true);
    }
}
