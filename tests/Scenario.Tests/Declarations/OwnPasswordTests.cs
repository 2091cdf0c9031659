using System.Text;
using Quorum.Foundation;
using Quorum.Scenarios.Logins;

namespace Quorum.Scenarios.Declarations;

/// <summary>A person without AWS permissions gets a login, and Quorum does not reset a password that the person has changed.</summary>
public sealed class OwnPasswordTests : LabScenario
{
    private const string Chosen = "only ada knows this", Ada = "Reader --reader-name ada";

    private static readonly string Changed = $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"ada-a:{Chosen}"))}";

    private DeclaredCluster Cluster => field ??= new(Lab);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Password_ThatAPersonChanged_OutlivesDeploysAndARestore(bool isDeclared)
    {
        using var logins = await LabLogins.OfAsync(Lab);
        await GiveAsync("shop-*");
        Assert.Contains($"--name {logins.Names.Login("ada")} ", (await Lab.MustAsync(Ada)).Output);
        var first = await ChangeAsync(logins);

        Assert.Equal("none", (await Cluster.DriftAsync()).IssueText);
        await GiveAsync("logs-*");
        await Lab.MustAsync("Deploy");
        await Lab.MustAsync("Snapshot");
        await Lab.MustAsync("RestoreData --restore-features security");

        Assert.Equal(200, await logins.StatusAsync(Changed));
        Assert.Equal(401, await logins.StatusAsync(first));

        async Task GiveAsync(string indices)
        {
            if (isDeclared) Cluster.Put(("users.yml", $"ada: {{read: ['{indices}'], own_password: true}}"));
            await Lab.MustAsync(isDeclared ? "Deploy" : $"{Ada} --reader-indices {indices}");
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Password_ThatWasRotatedAway_DoesNotComeBackWithARestore()
    {
        using var logins = await LabLogins.OfAsync(Lab);
        Cluster.Put(("users.yml", "ada: {roles: [viewer], own_password: true}"));
        await Cluster.ApplyAsync();
        await ChangeAsync(logins);
        await Lab.MustAsync("Snapshot");

        // After two rotations, the login uses its original user name again.
        foreach (var action in new[] { "rotate", "retire", "rotate", "retire" }) await Lab.MustAsync($"{Ada} --login-action {action}");
        await Lab.MustAsync("RestoreData --restore-features security");

        Assert.Equal(401, await logins.StatusAsync(Changed));
        Assert.True(await Cluster.CanLogInAsync("ada"));
    }

    [Fact]
    public async Task Password_ChangedBeforeTheEntryAllowsIt_IsKeptByFollowingThePlansAdvice()
    {
        using var logins = await LabLogins.OfAsync(Lab);
        Cluster.Put(("users.yml", "ada: {roles: [viewer]}"));
        await Cluster.ApplyAsync();
        await ChangeAsync(logins);
        Assert.Contains("own_password: true", await Cluster.PlanAsync());

        Cluster.Put(("users.yml", "ada: {roles: [viewer], own_password: true}"));
        await Cluster.ApplyAsync();

        Assert.Equal(200, await logins.StatusAsync(Changed));
        Assert.StartsWith("nothing to change", await Cluster.PlanAsync());
    }

    [Fact]
    public async Task Entry_OfAProgram_CannotOwnItsPassword()
    {
        Cluster.Put(("users.yml", "shop: {application: true, own_password: true}"));

        Assert.Contains("only for a person", (await Assert.ThrowsAsync<StageException>(() => Cluster.PlanAsync())).Message);
    }

    /// <returns>The Authorization header with the original password.</returns>
    private static async Task<string?> ChangeAsync(LabLogins logins)
    {
        var first = await logins.PasswordAsync("ada");
        Assert.Equal(200, await logins.StatusAsync(first, "POST /_security/user/ada-a/_password", new { password = Chosen }));
        return first;
    }
}
