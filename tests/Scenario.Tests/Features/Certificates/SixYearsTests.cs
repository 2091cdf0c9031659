using System.Text.RegularExpressions;
using Quorum.Features.Certificates;
using Quorum.LocalCloud.Ssm;
using Quorum.Scenarios.Failures;
using static Quorum.Scenarios.Features.Certificates.ClusterCertificates;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>
/// Simulates six years, which is longer than the CA's validity. A team that merges regularly or follows the nightly run's advice must never
/// be locked out. A team that does nothing must be able to recover every document by following the printed advice.
/// </summary>
public sealed class SixYearsTests(ITestOutputHelper output) : LabScenario
{
    private const int SixYearsInDays = 6 * 365, DaysPerWeek = 7, LongIntervalDays = 110;
    private const int StandardParameterBytes = 4096;
    private const string DiaryIndex = "diary";

    private readonly Random _random = new((int)(SampleSeed.Value % int.MaxValue));
    private readonly List<string> _followedCommands = [];
    private HttpClient _application = null!;
    private int _writeCount;

    internal override Shape Shape => RenewalTests.WithWorkflowRoles;

    /// <summary>Simulates a team that ignores all warnings, and whose merges rarely change the nodes.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Team_ThatMergesEachWeek_IsNeverLockedOut() => SimulateYearsAsync(DaysPerWeek, async day =>
    {
        if (_random.Next(maxValue: 40) == 0) Lab.ConfigureRecovery($"{day}mb");
        await RunAsRoleAsync("deploy", "Deploy");

        // The team's application reloads the CA only when it is deployed, once a year.
        if (day % 365 < DaysPerWeek) await RestartApplicationAsync();
    });

    [Fact]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Team_ThatFollowsTheNightlyEachWeek_IsNeverLockedOut() => SimulateYearsAsync(DaysPerWeek, _ => FollowNightlyAdviceAsync());

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public async Task Team_ThatFollowsTheNightlyEachSeason_IsNeverLockedOut()
    {
        await SimulateYearsAsync(LongIntervalDays, _ => FollowNightlyAdviceAsync());

        Assert.Single(_followedCommands, "Deploy --clients-restarted");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Ci)]
    public Task Team_ThatComesBackOnASeededDay_HasEveryDocument() =>
        RecoverAfterAbsenceAsync(_random.Next(366, SixYearsInDays), hasRestarted: _random.Next(2) == 0);

    [Theory]
    [InlineData(1300, false)]
    [InlineData(1826, false)]
    [InlineData(SixYearsInDays, true)]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Team_ThatComesBackAroundTheExpiryOfTheCa_HasEveryDocument(int day, bool hasRestarted) =>
        RecoverAfterAbsenceAsync(day, hasRestarted);

    private async Task SimulateYearsAsync(int intervalDays, Func<int, Task> act)
    {
        await RestartApplicationAsync();
        await Lab.CreateIndexAsync(DiaryIndex);
        var parameterCount = Lab.World.Get<ParameterStore>().All.Count;
        for (var day = intervalDays; day < SixYearsInDays + intervalDays; day += intervalDays)
        {
            await Lab.AdvanceTimeAsync(TimeSpan.FromDays(intervalDays));
            Lab.ClearTranscript();
            await WriteAsync();
            await act(day);
            await WriteAsync();
        }

        Assert.Equal((_writeCount, Lab.BookCount), (await CountAsync(_application, DiaryIndex), await CountAsync(_application)));
        Assert.DoesNotContain(_followedCommands, command => !command.StartsWith("Deploy", StringComparison.Ordinal));
        await AssertWithinLimitsAsync(parameterCount);
        _application.Dispose();
    }

    private async Task FollowNightlyAdviceAsync()
    {
        var nightlyOutput = await RunAsRoleAsync("nightly", "Smoke");
        var warnings = nightlyOutput.Split('\n').Where(line => Regex.IsMatch(line, " (expires|ends) on ")).Distinct().ToList();
        if (warnings.Exists(line => line.Contains("restart the applications", StringComparison.Ordinal)))
            await RestartApplicationAsync();

        var commands = warnings.SelectMany(PrintedAdvice.AllCommands).Select(words => string.Join(' ', words));
        foreach (var command in commands.Distinct())
        {
            _followedCommands.Add(command);
            await RunAsRoleAsync("deploy", command);
        }
    }

    private async Task RecoverAfterAbsenceAsync(int day, bool hasRestarted)
    {
        await RestartApplicationAsync();
        await Lab.AdvanceTimeAsync(TimeSpan.FromDays(day));
        await Assert.ThrowsAsync<HttpRequestException>(() => CountAsync(_application));
        if (hasRestarted)
        {
            await Lab.StopAsync(Slots);
            await Lab.MustAsync("StartSlots");
        }

        var followedCommands = await new SimulatedOperator(Lab, new("away", "nobody has looked", _ => Task.CompletedTask))
            .FollowAdviceAsync();
        output.WriteLine($"day {day}: {string.Join(" → ", followedCommands)}");

        if (Lab.Transcript.Contains("restart the applications", StringComparison.Ordinal)) await RestartApplicationAsync();
        Assert.Equal(Lab.BookCount, await CountAsync(_application));
        await RunAsRoleAsync("deploy", "Deploy");
        _application.Dispose();
    }

    /// <summary>
    /// Checks the size and the number of SSM parameters. Other limits cannot be reached: SSM automatically drops the oldest of a
    /// parameter's 100 versions, and ECS allows a million revisions per task definition family.
    /// </summary>
    private async Task AssertWithinLimitsAsync(int initialCount)
    {
        var store = Lab.World.Get<ParameterStore>();
        var largest = store.All.MaxBy(parameter => store.Plain(parameter).Length)!;
        var mostUpdated = store.All.MaxBy(parameter => parameter.Version)!;
        output.WriteLine(
            $"{store.All.Count} parameters, at first {initialCount}; {largest.Name} has {store.Plain(largest).Length} characters; "
                + $"{mostUpdated.Name} has had {mostUpdated.Version} versions; {string.Join(' ', Lab.Revisions(await Lab.TasksAsync()))}; "
                + $"{_writeCount} writes; followed: {string.Join(", ", _followedCommands.CountBy(command => command))}");

        Assert.InRange(store.Plain(largest).Length, 1, StandardParameterBytes);
        Assert.InRange(store.All.Count, initialCount, initialCount + Slots.Length);
        Assert.True((await ExpiriesAsync(Lab, "ca.crt")).Min() > Lab.Clock.Now + CertificateAuthority.NodeValidity);
    }

    private async Task WriteAsync()
    {
        using var answer = await _application.PutAsJsonAsync($"/{DiaryIndex}/_doc/{++_writeCount}", new { day = Lab.Clock.Now });
        answer.EnsureSuccessStatusCode();
    }

    private async Task RestartApplicationAsync()
    {
        _application?.Dispose();
        _application = await Lab.HttpAsync();
    }

    private async Task<string> RunAsRoleAsync(string role, string command)
    {
        var run = await Lab.RunAsAsync(role, command);
        Assert.True(run.Succeeded, $"on {Lab.Clock.Now:d}: {run.Output}");
        return run.Output;
    }
}
