using System.Text.RegularExpressions;
using Quorum.Base.Running;
using Quorum.Models.Kernel;
using Quorum.Scenarios.Base.Clients;
using Quorum.Scenarios.Base.Stack;
using Quorum.Scenarios.Failures;

namespace Quorum.Scenarios.Outages;

/// <summary>
/// Checks these properties during an AWS outage: <c>Status</c> reports the root cause. A removed login is disabled even though the roll is
/// blocked. The printed commands restore three complete zones and keep every volume.
/// </summary>
public sealed class OutagePropertyTests
{
    private const string Users = "cluster/users.yml",
        StayingUser = "ann:\n  application: true\n",
        LeavingUser = "bob:\n  roles: [viewer]\n";
    private const int SampleSize = 2;

    private static readonly Shape WithUsers = Shape.WithBooks
        .With(("SlotsPerZone", "2"), ("InfraOptions", StackChange.GitHubOption))
        .Then("users", lab =>
        {
            Directory.CreateDirectory(lab.PathOf("cluster"));
            File.WriteAllText(lab.PathOf(Users), StayingUser + LeavingUser);
            return lab.MustAsync("Deploy");
        });

    public static IEnumerable<TheoryDataRow<string, bool, bool, bool>> Cases =>
        AllCases.Select(each => new TheoryDataRow<string, bool, bool, bool>(each.Outage, each.IsZonal, each.IsPermanent, each.InARoll));

    private static IEnumerable<(string Outage, bool IsZonal, bool IsPermanent, bool InARoll)> AllCases =>
        from outage in Outage.All
        from isZonal in new[] { false, true }
        from isPermanent in new[] { false, true }
        from inARoll in new[] { false, true }
        where (isZonal || !outage.IsAlwaysZonal) && !(isPermanent && outage.IsAlwaysTemporary)
        select (outage.Name, isZonal, isPermanent, inARoll);

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task Outage_FollowedAsPrinted_IsNamedAndEndsInThreeCompleteZones(string outage, bool isZonal, bool isPermanent, bool inARoll) =>
        CheckAsync(Outage.FindByName(outage), isZonal, isPermanent, inARoll);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sample_OfThisSeed_IsNamedAndEndsInThreeCompleteZones()
    {
        var random = new SeededRandom(SampleSeed.Value);
        foreach (var (outage, isZonal, isPermanent, inARoll) in AllCases.OrderBy(_ => random.NextUInt64()).Take(SampleSize))
            await CheckAsync(Outage.FindByName(outage), isZonal, isPermanent, inARoll);
    }

    private static async Task CheckAsync(Outage outage, bool isZonal, bool isPermanent, bool inARoll)
    {
        await using var lab = await Lab.OpenAsync(WithUsers);
        lab.BeginScenario(TimeSpan.FromHours(1));
        string[] names = isZonal ? ["es-c1", "es-c2"] : ["es-c1"];
        var slots = names.Select(name => new AffectedSlot(lab, name)).ToList();
        try
        {
            await DeployExpectingFailureAsync(lab, outage, slots, inARoll);

            var status = await lab.StatusAsync();
            Assert.Equal(outage.Problem, status.Problem?.Name);
            if (!outage.MayBeCausedByCommit) await RequireDisabledLoginAsync(lab);

            if (!isPermanent) await EndAsync(lab, outage, slots);
            var followedCommands = await FollowAdviceAsync(lab, outage, isPermanent);

            await RequireRecoveredAsync(lab, slots, losesVolumes: isPermanent && outage.LosesVolume);
            TestContext.Current.TestOutputHelper!.WriteLine($"{outage.Name}: {string.Join(" → ", followedCommands)}");
        }
        catch (Exception error)
        {
            throw new GuaranteeViolatedException(
                $"{outage.Name}, zone {isZonal}, lasts {isPermanent}, in a roll {inARoll}: {error}\n{lab.Transcript}");
        }
    }

    /// <summary>Deploys a change that removes a login and restarts every node, and asserts that the outage makes it fail.</summary>
    private static async Task DeployExpectingFailureAsync(Lab lab, Outage outage, List<AffectedSlot> slots, bool inARoll)
    {
        File.WriteAllText(lab.PathOf(Users), StayingUser);
        lab.ConfigureRecovery("62mb");
        var hasBegun = false;
        if (!inARoll) Begin();

        var deploy = await RunAsync(lab, "Deploy", text =>
        {
            if (!hasBegun && Regex.IsMatch(text, @"\bstop (es-\w+, )*es-c1")) Begin();
        });

        Assert.True(hasBegun, "the roll never stopped es-c1");
        Assert.False(deploy.Succeeded, "the deployment has passed");

        void Begin()
        {
            hasBegun = true;
            slots.ForEach(slot => slot.Apply(outage.Begin));
        }
    }

    /// <summary>
    /// Ends the outage and waits, because an instance's console output shows the failure until the start-up script retries.
    /// </summary>
    private static Task EndAsync(Lab lab, Outage outage, List<AffectedSlot> slots)
    {
        slots.ForEach(slot => slot.Apply(outage.End));
        return lab.Clock.Delay(TimeSpan.FromSeconds(5), lab.Cancellation);
    }

    private static async Task RequireDisabledLoginAsync(Lab lab)
    {
        var users = (await lab.GetAsync("/_security/user")).AsObject();
        var bobsUsers = users.Where(user => user.Key.Contains("bob", StringComparison.Ordinal));
        Assert.Equal([false], bobsUsers.Select(user => (bool)user.Value!["enabled"]!).Distinct());
    }

    private static Task<IReadOnlyList<string>> FollowAdviceAsync(Lab lab, Outage outage, bool isPermanent)
    {
        var scenario = new FailureScenario(outage.Name, "", _ => Task.CompletedTask)
        {
            SkippedAdvice = isPermanent ? outage.UselessAdvice : [],
            ManualSteps = [("correct bootCommands", FixBootCommandsAsync)],
        };
        return new SimulatedOperator(lab, scenario) { RunOverride = command => RunAsync(lab, command) }.FollowAdviceAsync();

        static Task FixBootCommandsAsync(Lab lab)
        {
            lab.SetInfraOption("bootCommands", """["true"]""");
            return Task.CompletedTask;
        }
    }

    /// <summary>Runs a command as the deploy role, which is what the person on call has.</summary>
    private static async Task<LabRun> RunAsync(Lab lab, string command, Action<string>? onOutput = null)
    {
        using var administrator = new StageContext(lab.Settings, lab.Clock);
        var role = await TunnelScenarioTests.AssumeDeployRoleAsync(administrator);
        return await lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { Role = role, OnOutput = onOutput });
    }

    private static async Task RequireRecoveredAsync(Lab lab, List<AffectedSlot> slots, bool losesVolumes)
    {
        var status = await lab.StatusAsync();
        Assert.True(Lab.IsGreenAndComplete(status), "the cluster is not whole");
        Assert.Equal([2, 2, 2], status.Zones.Select(zone => zone.Slots.Count));
        Assert.True(status is { Problem: null, Leftovers: [], Reshaping: [], UnderWay: [] }, "something is left behind");
        Assert.Equal(Lab.BookCount, await (await lab.ClientAsync()).CountAsync(Lab.Books, lab.Cancellation));

        foreach (var slot in slots)
        {
            var volume = Assert.Single(slot.Inventory.Volumes, each => each.Id == slot.Volume.Id);
            Assert.Equal(!losesVolumes, volume.Tags.ContainsKey("quorum:slot"));
            var folder = lab.VolumeFolderOf(losesVolumes ? volume.Id : slot.Name);
            Assert.NotEmpty(Directory.GetFiles(folder, "node.json", SearchOption.AllDirectories));
        }

        await lab.MustAsync("Deploy");
        var tasks = await lab.TasksAsync();
        await lab.MustAsync("Deploy");
        Assert.Equal(tasks, await lab.TasksAsync());
    }
}
