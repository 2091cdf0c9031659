using System.Net;
using Quorum.Features.Declarations.Deploying;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Declarations;

/// <summary>Plans and applies <c>cluster/</c> on a deployed cluster, without the other stages.</summary>
internal sealed class DeclaredCluster(Lab lab)
{
    /// <summary>Replaces the content of <c>cluster/</c> with a case from tests/cases/plan-cases.</summary>
    public void LoadCase(string name)
    {
        var folder = Path.Combine(ProcessRun.Repository, "tests/cases/plan-cases", name, "cluster");
        var files = Directory.GetFiles(folder, "*", SearchOption.AllDirectories);
        ReplaceFiles([.. files.Select(file => (Path.GetRelativePath(folder, file), File.ReadAllText(file)))]);
    }

    /// <summary>Replaces the content of <c>cluster/</c> with the given files.</summary>
    public void ReplaceFiles(params (string Path, string Text)[] files)
    {
        Directory.CreateDirectory(lab.PathOf("cluster")).Delete(recursive: true);
        foreach (var (path, text) in files) AddFile(path, text);
    }

    public void AddFile(string path, string text) => lab.Copy.Write($"cluster/{path}", text);

    public async Task<string> PlanAsync(bool keepsImage = true)
    {
        var plan = await lab.OnClusterAsync((context, cluster) =>
            new ClusterDeclarations(context).PlanAsync(cluster, default, keepsImage: keepsImage));
        return plan.Text;
    }

    /// <summary>Runs the check that Deploy makes before the roll.</summary>
    public Task CheckBeforeRollAsync() => lab.OnClusterAsync(async (context, cluster) =>
    {
        await new ClusterDeclarations(context).RequireApplicableAsync(cluster, default);
        return true;
    });

    public Task<StageOutcome> ApplyAsync() => lab.OnClusterAsync((context, cluster) =>
        new ClusterDeclarations(context)
            .ApplyAsync(cluster, StageOutcome.Unchanged("RollService", "rolled"), Lab.SilentProgress, default));

    public Task<DriftReport> DriftAsync() =>
        lab.OnClusterAsync((_, cluster) => DriftReport.ReadAsync(cluster, default));

    /// <summary>Simulates a manual change by sending a PUT request, or a DELETE request if the body is null.</summary>
    public async Task PutOrDeleteAsync(string path, string? body)
    {
        using var http = await lab.HttpAsync();
        using var content = new StringContent(body ?? "", null, "application/json");
        using var answer = await (body is null ? http.DeleteAsync(path) : http.PutAsync(path, content));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    /// <returns>The response body, or null if the status is 404.</returns>
    public async Task<string?> GetAsync(string path)
    {
        using var http = await lab.HttpAsync();
        using var answer = await http.GetAsync(path);
        return answer.StatusCode == HttpStatusCode.NotFound ? null : await answer.Content.ReadAsStringAsync();
    }

    /// <summary>Returns whether Elasticsearch accepts the login that is stored in SSM for the account.</summary>
    public Task<bool> CanLogInAsync(string account) => lab.OnClusterAsync(async (_, cluster) =>
    {
        var login = await cluster.Secrets.Logins.OfAccountAsync(account, default);
        var nodes = await cluster.NodesAsync(default);
        using var http = new HttpClient(cluster.Connections.CreateHandler(login));
        using var answer = await http.GetAsync(new Uri(nodes[0], "/_security/_authenticate"));
        return answer.IsSuccessStatusCode;
    });
}
