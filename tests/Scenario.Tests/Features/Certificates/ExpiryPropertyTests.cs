using Quorum.Models.Kernel;
using Quorum.Scenarios.Interruptions;

namespace Quorum.Scenarios.Features.Certificates;

/// <summary>
/// Lets certificates expire at every point of a command, with and without the CA's key. In each case, <c>Status</c> must report the expiry
/// date that the nodes serve, and following the advice must leave no unfinished work. An application that restarts when advised must be
/// able to connect, and no slot may revert to an expired certificate.
/// </summary>
public sealed class ExpiryPropertyTests
{
    private const int SampledHistories = 2, ShownFailures = 2;

    public static MatrixTheoryData<string, bool> Cases => new(ExpirySituation.All.Select(each => each.Name), [true, false]);

    [Theory]
    [MemberData(nameof(Cases))]
    [Trait(Tier.Name, Tier.Scheduled)]
    [Trait("Weight", "30")]
    public Task Certificates_ExpiringAtEachPoint_AreRenewedByThePrintedCommands(string situation, bool hasCaKey) =>
        CheckHistoriesAsync(situation, hasCaKey, histories => histories);

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Sample_OfThisSeed_IsRenewedByThePrintedCommands()
    {
        var random = new SeededRandom(SampleSeed.Value);
        var situation = ExpirySituation.All.MinBy(_ => random.NextUInt64())!.Name;
        var hasCaKey = random.NextUInt64() % 2 == 0;
        return CheckHistoriesAsync(situation, hasCaKey, all => all.OrderBy(_ => random.NextUInt64()).Take(SampledHistories));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Rotation_ThatWaitsForTheApplicationsWithoutTheCasKey_KeepsTheCaThatTheyHaveLoaded() =>
        CheckHistoriesAsync("rotation", hasCaKey: false, all => all.Where(each => each.Expiry == Expiry.Afterwards).TakeLast(1));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Rotation_ThatKnowsOfNoApplication_StillAdvisesARestart() =>
        CheckHistoriesAsync("rotation-without-logins", hasCaKey: true, all => all.Where(each => each.Expiry == Expiry.Afterwards).Take(1));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public Task Rotation_ThatDiedInItsSecondRoll_NamesThePreviousCertificatesWhenTheyHaveExpired() =>
        CheckHistoriesAsync("rotation-resumed", hasCaKey: false, all => all
            .Where(each => each is { Expiry: Expiry.Afterwards, Point.Write.StopsANode: true }).Skip(1).Take(1));

    private static async Task CheckHistoriesAsync(
        string name,
        bool hasCaKey,
        Func<IEnumerable<(InterruptionPoint Point, Expiry Expiry)>, IEnumerable<(InterruptionPoint Point, Expiry Expiry)>> choose)
    {
        await using var lab = await Lab.OpenAsync(Shape.WithBooks);
        var testCase = await ExpiryCase.BeginAsync(lab, ExpirySituation.All.Single(each => each.Name == name), hasCaKey);
        var histories = choose(testCase.Histories).ToList();
        Assert.NotEmpty(histories);

        var failures = new List<string>();
        foreach (var (point, expiry) in histories)
        {
            var failure = await Record.ExceptionAsync(() => testCase.CheckAsync(point, expiry));
            if (failure is null) continue;

            var why = failure is GuaranteeViolatedException ? failure.Message : $"{failure}";
            var printed = failures.Count < ShownFailures ? $"\n{lab.Transcript}" : "";
            failures.Add($"{expiry} at write {point.Number}, {point.Write.Name}: {why}{printed}\n");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"[COUNT] {histories.Count} histories of the property test for expiry");
        Assert.True(failures is [], $"{name}: {failures.Count} of {histories.Count} histories failed.\n{string.Concat(failures)}");
    }
}
