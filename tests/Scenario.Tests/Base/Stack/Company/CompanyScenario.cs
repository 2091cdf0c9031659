using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Iam;
using Quorum.Scenarios.Features.History;

namespace Quorum.Scenarios.Base.Stack.Company;

/// <summary>A scenario in an AWS account that other teams also manage. It begins with a cluster that has a deploy role.</summary>
public abstract class CompanyScenario : LabScenario
{
    internal static readonly CompanyRules Rules = new(
        new() { ["Cost Center"] = "4711", ["Owner"] = "team=search + Zoë@example.org" },
        "/teams/search/",
        "arn:aws:iam::000000000000:policy/platform/team-boundary",
        "arn:aws:kms:eu-central-1:000000000000:key/11111111-2222-3333-4444-555555555555");

    internal static readonly Dictionary<string, string> CompliantOptions = new()
    {
        ["tags"] = JsonSerializer.Serialize(Rules.Tags),
        ["iamPath"] = Rules.IamPath,
        ["permissionsBoundary"] = Rules.Boundary,
        ["kmsKey"] = Rules.Key!,
    };

    internal override Shape Shape => Edits.StartShape;

    internal ResourceStore Account => Lab.World.Get<ResourceStore>();

    internal GraphResource LiveResource(string name) => Account.Graph.Resources.Single(resource => resource.Name == name);

    internal void Set(string option, string value) => Edits.SetOption(Lab, option, value);

    internal async Task SwitchRulesOnAsync()
    {
        await Lab.MustAsync("LocalUp");
        using var http = new LocalAccessKey(Lab.Settings.LocalKeyFile).Client();
        using var answer = await http.PutAsJsonAsync($"{Lab.Settings.LocalEndpoint}/_quorum/company", Rules);
        answer.EnsureSuccessStatusCode();
    }

    /// <summary>Changes a resource directly in the account, bypassing the stack.</summary>
    internal void ChangeOutsideStack(GraphResource resource, Action<JsonObject> change) => Lab.World.Do(() =>
    {
        change(resource.Inputs);
        Lab.World.Get<Provider>().Put(resource);
    });

    internal void EditResources(Action<JsonArray> edit) => EditState(state => edit(state["resources"]!.AsArray()));

    /// <summary>Edits the stack's state file.</summary>
    internal void EditState(Action<JsonNode> edit)
    {
        var file = Path.Combine(Lab.Copy.LocalFolder, "applied-graph.json");
        var state = JsonNode.Parse(File.ReadAllText(file))!;
        edit(state);
        File.WriteAllText(file, state.ToJsonString());
    }

    /// <summary>Runs a command with a workflow's role, requires it to succeed, and returns its output.</summary>
    internal async Task<string> RunInWorkflowAsync(string command, string roleName = "deploy")
    {
        var run = await TryInWorkflowAsync(command, roleName);
        Assert.True(run.Succeeded, run.Output);
        return run.Output;
    }

    internal Task<LabRun> TryInWorkflowAsync(string command, string roleName = "deploy")
    {
        var role = Lab.Settings.Infra.RoleName(roleName);
        var arn = $"arn:aws:sts::{Lab.Settings.AccountId}:assumed-role/{role}/GitHubActions";
        var session = new Session("ASIADEPLOY", role, arn, "AROADEPLOY:GitHubActions", Lab.Clock.Now.AddHours(6), "its key", "its-token");
        Lab.World.Do(() => Lab.World.Get<Sessions>().Add(session));

        Lab.BeginScenario(TimeSpan.FromHours(1));
        var keys = new SessionAWSCredentials(session.AccessKeyId, session.Secret, session.Token);
        return Lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { Role = keys });
    }
}
