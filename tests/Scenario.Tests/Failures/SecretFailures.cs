using System.Net;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Access;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Running;
using Quorum.Features.Certificates;
using Quorum.Features.Kibana;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Failures;

/// <summary>Scenarios in which the cluster's secrets are rotated.</summary>
internal static class SecretFailures
{
    private const string Rotate = "RotateSecrets";

    public static readonly FailureScenario[] All =
    [
        new("secret-leaked", "a secret of a cluster with Kibana has leaked, and the team rotates all of them", RotateAsync)
        {
            OnRealNodes = true,
            Parameters = [("Kibana", "true")],
            ForbiddenOutput = ["WITHOUT A WRITE PROOF", "problem:"],
        },
        new("rotation-interrupted", "a rotation is interrupted in its first roll and in its last", async lab =>
        {
            await lab.RunAsync(Rotate, interruptAt: "roll 1");
            await lab.MustAsync("Status");
            await lab.RunAsync(Rotate, interruptAt: "roll 3");
        })
        {
            ExpectedOutput = ["(?s)(problem: a rotation is not finished.*){2}"],
            FinalChecks = lab => RequireOneCaAsync(lab, generation: 2),
        },
        new("rotated-earlier", "an earlier release has rotated, and left the former CA on every node", RotateLikeEarlierReleaseAsync)
        {
            OnRealNodes = true,
            ExpectedOutput = ["problem: a previous CA is still trusted by es-a1, es-b1, es-c1"],
            FinalChecks = lab => RequireOneCaAsync(lab, generation: 2),
        },
    ];

    private static async Task RotateAsync(Lab lab)
    {
        var formerHeaps = await HeapsAsync(lab);
        var formerToken = await KibanaTokenAsync(lab);
        Require(await StatusCodesForAsync(lab, formerToken) is [HttpStatusCode.OK], "not every node takes Kibana's first token");

        await lab.MustAsync(Rotate);

        var heaps = await HeapsAsync(lab);
        var token = await KibanaTokenAsync(lab);
        var cas = await TrustedCasAsync(lab);
        var tasks = await TasksAsync(lab);
        await lab.MustAsync("Deploy");
        (bool Holds, string FailureMessage)[] guarantees =
        [
            (heaps == formerHeaps, $"the heaps went from {formerHeaps} to {heaps} bytes"),
            (cas.Count == 1, $"the nodes trust {string.Join(" and ", cas)}"),
            (tasks.SetEquals(await TasksAsync(lab)), "the next Deploy restarted tasks"),
            (await StatusCodesForAsync(lab, token) is [HttpStatusCode.OK], "not every node takes Kibana's new token"),
            (await StatusCodesForAsync(lab, formerToken) is [HttpStatusCode.Unauthorized], "a node still takes Kibana's former token"),
        ];
        var violations = guarantees.Where(guarantee => !guarantee.Holds).Select(guarantee => guarantee.FailureMessage).ToList();
        Require(violations is [], string.Join("; ", violations));
    }

    /// <summary>
    /// Reproduces a rotation by an earlier release, which finished after the second roll and kept no record of unfinished commands.
    /// </summary>
    private static async Task RotateLikeEarlierReleaseAsync(Lab lab)
    {
        await lab.RunAsync(Rotate, interruptAt: "roll 3");
        await lab.OnClusterAsync(cluster => cluster.Secrets.Store.WriteAsync(
            cluster.Secrets.Names.TlsState, """{"trust":2,"certificates":2}""", overwrite: true, lab.Cancellation));
        using var context = new StageContext(lab.Settings, lab.Clock);
        await context.UnfinishedWorkStore.DeleteAsync();
        Require((await TrustedCasAsync(lab)).Count == 2, "the nodes do not trust two CAs to begin with");
    }

    private static async Task RequireOneCaAsync(Lab lab, int generation)
    {
        var cas = await TrustedCasAsync(lab);
        Require(cas.Count == 1, $"the nodes trust {string.Join(" and ", cas)}");

        var state = await lab.OnClusterAsync(cluster => cluster.Secrets.Material.StateAsync(lab.Cancellation));
        Require(state is { Step: null } && state.Certificates == generation, $"the rotation ended as {state}");
    }

    /// <summary>Returns the names of the CAs that any node has loaded.</summary>
    private static Task<List<string>> TrustedCasAsync(Lab lab) => lab.OnClusterAsync(async cluster =>
    {
        using var http = new HttpClient(cluster.Connections.CreateHandler(await cluster.LoginAsync(ClusterUse.Admin, lab.Cancellation)));
        var names = new List<string>();
        foreach (var node in await cluster.NodesAsync(lab.Cancellation))
        {
            var listed = JsonNode.Parse(await http.GetStringAsync(new Uri(node, "/_ssl/certificates"), lab.Cancellation))!.AsArray();
            names.AddRange(listed.Where(each => !(bool)each!["has_private_key"]!).Select(each => $"{each!["subject_dn"]}"));
        }
        return names.Distinct().ToList();
    });

    private static async Task<string> HeapsAsync(Lab lab)
    {
        var nodes = JsonNode.Parse(await lab.SendAsync("GET", "/_nodes/stats/jvm"))!["nodes"]!.AsObject();
        return string.Join(", ", nodes.Select(node => $"{node.Value!["jvm"]!["mem"]!["heap_max_in_bytes"]}").Order());
    }

    private static async Task<HashSet<string>> TasksAsync(Lab lab)
    {
        using var context = new StageContext(lab.Settings, lab.Clock);
        var running = await context.EcsCluster.TasksAsync([Amazon.ECS.DesiredStatus.RUNNING], lab.Cancellation);
        return [.. running.Select(task => task.TaskArn)];
    }

    /// <summary>Returns the service token that Kibana's healthy task was started with.</summary>
    private static async Task<string> KibanaTokenAsync(Lab lab)
    {
        using var context = new StageContext(lab.Settings, lab.Clock);
        var cluster = await context.FindClusterAsync(lab.Cancellation);
        var kibana = await cluster.Kibana!.Service.ReadAsync(lab.Cancellation);
        Require(kibana.HealthyTask is not null, $"Kibana is not healthy: {kibana}");

        var revision = await context.EcsCluster.DefinitionAsync(kibana.HealthyTask!.TaskDefinitionArn, lab.Cancellation);
        var parameter = revision!.ContainerDefinitions[0].Secrets.Single(secret => secret.Name == "QUORUM_TOKEN").ValueFrom;
        return (await cluster.Secrets.Store.ReadAsync(parameter, lab.Cancellation))!;
    }

    /// <returns>The distinct HTTP status codes with which the nodes respond to the token.</returns>
    private static Task<List<HttpStatusCode>> StatusCodesForAsync(Lab lab, string token) => lab.OnClusterAsync(async cluster =>
    {
        var cas = (await cluster.LoginAsync(ClusterUse.Smoke, lab.Cancellation))!.CaPem;
        var network = EmbeddedNetwork.Of(lab.Settings)!;
        using var http = new HttpClient(
            Quorum.Base.Clients.Access.DirectAccess.Create(network.ConnectAsync, cas, null, Foundation.Redaction.Shared, false));
        http.DefaultRequestHeaders.Authorization = new("Bearer", token);
        var statuses = new List<HttpStatusCode>();
        foreach (var node in await cluster.NodesAsync(lab.Cancellation))
        {
            using var answer = await http.GetAsync(new Uri(node, "/_security/_authenticate"), lab.Cancellation);
            statuses.Add(answer.StatusCode);
        }
        return statuses.Distinct().ToList();
    });
}
