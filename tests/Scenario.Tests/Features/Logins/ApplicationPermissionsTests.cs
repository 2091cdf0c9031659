using System.Text.Json.Nodes;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Declarations;
using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Logins;
using Quorum.Foundation;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>
/// A new application gets narrow permissions. An application from an earlier release keeps its permissions until they are changed
/// explicitly.
/// </summary>
public sealed class ApplicationPermissionsTests : LabScenario
{
    private const string ShopCommand = "./build.sh Application --application-name shop", RolloverPrivilege = "indices:admin/rollover";

    private readonly Page _page = new("docs/guides/access.md");

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Application_New_HasRolloverOnlyOnRequest()
    {
        await RunAsync(_page.Take(ShopCommand));
        var narrowPrivileges = await PrivilegesAsync("shop");
        Assert.Empty(narrowPrivileges.Intersect(["manage", RolloverPrivilege]));

        await RunAsync(_page.Take($"{ShopCommand} --application-rights rollover"));
        Assert.Equal([RolloverPrivilege], (await PrivilegesAsync("shop")).Except(narrowPrivileges));
        Assert.Equal(StageResult.Unchanged, (await RunAsync(_page.Take(ShopCommand))).Result);

        await RunAsync(_page.Take($"{ShopCommand} --application-rights narrow"));
        Assert.Equal(narrowPrivileges, await PrivilegesAsync("shop"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Application_OfAnEarlierRelease_KeepsItsPermissionsAndIsNamedByVerify()
    {
        string[] command = ["Application", "--application-name", "wiki"];
        await RunAsync(command);
        await PutLegacyRoleAsync("wiki");

        Assert.Equal(StageResult.Unchanged, (await RunAsync(command)).Result);
        await Lab.MustAsync("Deploy");
        Assert.Contains("manage", await PrivilegesAsync("wiki"));

        var verified = await VerifyAsync();
        Assert.Contains(
            verified.Facts, fact => fact.Key == StageOutcome.Warning && fact.Value.StartsWith("wiki has the wide permissions"));
        var advice = Assert.Single(verified.Next, next => next.Contains("wiki"));
        await RunAsync(Page.Arguments(advice[advice.IndexOf("./build.sh", StringComparison.Ordinal)..]));

        Assert.DoesNotContain("manage", await PrivilegesAsync("wiki"));
        Assert.DoesNotContain((await VerifyAsync()).Next, next => next.Contains("wiki"));
    }

    [Fact]
    public async Task DeclaredApplication_OfAnEarlierRelease_KeepsItsPermissionsUntilItsEntryNamesOthers()
    {
        await DeclareAsync("blog: {application: true}");
        Assert.DoesNotContain("manage", await PrivilegesAsync("blog"));
        await PutLegacyRoleAsync("blog");

        await DeclareAsync("blog: {application: true, roles: [viewer]}");
        Assert.Contains("manage", await PrivilegesAsync("blog"));
        Assert.Equal(StageResult.Unchanged, (await DeclareAsync("blog: {application: true, roles: [viewer]}")).Result);
        Assert.Contains((await VerifyAsync()).Next, next => next.Contains("blog") && next.Contains("\"rights: narrow\""));
        var refused = await Lab.FailureOfAsync("Application --application-name blog --application-rights narrow");
        Assert.StartsWith("blog is declared in cluster/users.yml", refused.Summary);

        await DeclareAsync("blog: {application: true, rights: rollover}");
        Assert.Equal([RolloverPrivilege], (await PrivilegesAsync("blog")).Intersect(["manage", RolloverPrivilege]));

        await DeclareAsync("blog: {application: true}");
        Assert.Empty((await PrivilegesAsync("blog")).Intersect(["manage", RolloverPrivilege]));
    }

    /// <summary>Stores the application's role as earlier releases defined it.</summary>
    private async Task PutLegacyRoleAsync(string name)
    {
        string[] privileges = ["manage", "read", "write"];
        var role =
            new ClusterRole($"quorum_application_{name}", Account.ConnectPrivileges, [new(name, privileges), new($"{name}-*", privileges)]);
        using var admin = await Lab.HttpAsync();
        (await admin.PutAsJsonAsync($"_security/role/{role.Name}", role.ToJson())).EnsureSuccessStatusCode();
    }

    private async Task<string[]> PrivilegesAsync(string name)
    {
        using var admin = await Lab.HttpAsync();
        var role = $"quorum_application_{name}";
        var answer = await admin.GetFromJsonAsync<JsonObject>($"_security/role/{role}");
        return [.. answer![role]!["indices"]!.AsArray().SelectMany(entry => JsonTree.Texts(entry!["privileges"])).Distinct()];
    }

    private Task<StageOutcome> RunAsync(string[] command) => Lab.OutcomeOfAsync(command);

    private Task<StageOutcome> DeclareAsync(string users)
    {
        Lab.Copy.Write("cluster/users.yml", users);
        var rolled = StageOutcome.Unchanged("RollService", "rolled");
        return Lab.OnClusterAsync(
            (context, cluster) => new ClusterDeclarations(context).ApplyAsync(cluster, rolled, Lab.SilentProgress, default));
    }

    private Task<StageOutcome> VerifyAsync() => Lab.OutcomeOfAsync("Verify");
}
