using System.Text.RegularExpressions;
using Quorum.Models.Kernel;
using Quorum.Pipeline;
using Quorum.Scenarios.Clients;
using Quorum.Scenarios.Failures;
using Quorum.Scenarios.Stack;

namespace Quorum.Scenarios.Outages;

/// <summary>
/// Checks these properties during an AWS outage: <c>Status</c> reports the root cause. A removed login is disabled even though the roll is
/// blocked. The printed commands restore three complete zones and keep every volume.
/// </summary>
public sealed class OutagePropertyTests
{
    private const string Users = "cluster/users.yml",
        StayingUser = "ann:\n  application: true\n",
        LeavingUser = "bob:\n  application: true\n";
    private const int Sampled = 2;

    private static readonly Shape WithUsers = Shape.Settled
        .With(("SlotsPerZone", "2"), ("InfraOptions", StackChange.WithGitHub))
        .Then("users", lab =>
        {
            Directory.CreateDirectory(lab.PathOf("cluster"));
            File.WriteAllText(lab.PathOf(Users), StayingUser + LeavingUser);
            return lab.MustAsync("Deploy");
        });

    public static IEnumerable<TheoryDataRow<string, bool, bool, bool>> Cases =>
        All.Select(each => new TheoryDataRow<string, bool, bool, bool>(each.Outage, each.OfAZone, each.Lasts, each.InARoll));

    private static IEnumerable<(string Outage, bool OfAZone, bool Lasts, bool InARoll)> All =>
        from outage in Outage.All
        from ofAZone in new[] { false, true }
        from lasts in new[] { false, true }
        from inARoll in new[] { false, true }
        where (ofAZone || !outage.IsOfAZone) && !(lasts && outage.IsAlwaysTemporary)
        select (outage.Name, ofAZone, lasts, inARoll);

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    public Task Outage_FollowedAsPrinted_IsNamedAndEndsInThreeCompleteZones(string outage, bool ofAZone, bool lasts, bool inARoll) =>
        CheckAsync(Outage.FindByName(outage), ofAZone, lasts, inARoll);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Sample_OfThisSeed_IsNamedAndEndsInThreeCompleteZones()
    {
        var random = new SeededRandom(SampleSeed.Value);
        foreach (var (outage, ofAZone, lasts, inARoll) in All.OrderBy(_ => random.NextUInt64()).Take(Sampled))
            await CheckAsync(Outage.FindByName(outage), ofAZone, lasts, inARoll);
    }

    private static async Task CheckAsync(Outage outage, bool ofAZone, bool lasts, bool inARoll)
    {
        await using var lab = await Lab.OpenAsync(WithUsers);
        lab.Begin(TimeSpan.FromHours(1));
        string[] names = ofAZone ? ["es-c1", "es-c2"] : ["es-c1"];
        var slots = names.Select(name => new AffectedSlot(lab, name)).ToList();
        try
        {
            await DeployExpectingFailureAsync(lab, outage, slots, inARoll);

            var status = await lab.StatusAsync();
            Assert.Equal(outage.Problem, status.Problem?.Name);
            if (!outage.MayBeCausedByCommit) await RequireDisabledLoginAsync(lab);

            if (!lasts) await EndAsync(lab, outage, slots);
            var followed = await FollowAsync(lab, outage, lasts);

            await RequireRecoveredAsync(lab, slots, losesVolumes: lasts && outage.LosesVolume);
            TestContext.Current.TestOutputHelper!.WriteLine($"{outage.Name}: {string.Join(" → ", followed)}");
        }
        catch (Exception broken)
        {
            throw new GuaranteeViolatedException(
                $"{outage.Name}, zone {ofAZone}, lasts {lasts}, in a roll {inARoll}: {broken}\n{lab.Printed}");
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
            slots.ForEach(slot => slot.Do(outage.Begin));
        }
    }

    /// <summary>
    /// Ends the outage and waits, because an instance's console output shows the failure until the start-up script retries.
    /// </summary>
    private static Task EndAsync(Lab lab, Outage outage, List<AffectedSlot> slots)
    {
        slots.ForEach(slot => slot.Do(outage.End));
        return lab.Clock.Delay(TimeSpan.FromSeconds(5), lab.Cancellation);
    }

    private static async Task RequireDisabledLoginAsync(Lab lab)
    {
        var users = (await lab.GetAsync("/_security/user")).AsObject();
        var ofBob = users.Where(user => user.Key.Contains("bob", StringComparison.Ordinal));
        Assert.Equal([false], ofBob.Select(user => (bool)user.Value!["enabled"]!).Distinct());
    }

    private static Task<IReadOnlyList<string>> FollowAsync(Lab lab, Outage outage, bool lasts)
    {
        var scenario = new FailureScenario(outage.Name, "", _ => Task.CompletedTask)
        {
            SkippedAdvice = lasts ? outage.UselessAdvice : [],
            ByHand = [("correct bootCommands", CorrectAsync)],
        };
        return new SimulatedOperator(lab, scenario) { Run = command => RunAsync(lab, command) }.FollowAsync();

        static Task CorrectAsync(Lab lab)
        {
            lab.PutOption("bootCommands", """["true"]""");
            return Task.CompletedTask;
        }
    }

    /// <summary>Runs a command as the deploy role, which is what the person on call has.</summary>
    private static async Task<LabRun> RunAsync(Lab lab, string command, Action<string>? printed = null)
    {
        using var administrator = new StageContext(lab.Settings, lab.Clock);
        var role = await TunnelScenarioTests.AssumeAsync(administrator);
        return await lab.RunAsync(PrintedAdvice.SplitArguments(command), new() { Role = role, OnOutput = printed });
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
            var folder = lab.VolumeOf(losesVolumes ? volume.Id : slot.Name);
            Assert.NotEmpty(Directory.GetFiles(folder, "node.json", SearchOption.AllDirectories));
        }

        await lab.MustAsync("Deploy");
        var tasks = await lab.TasksAsync();
        await lab.MustAsync("Deploy");
        Assert.Equal(tasks, await lab.TasksAsync());
    }
}
