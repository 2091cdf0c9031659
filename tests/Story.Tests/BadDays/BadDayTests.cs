using Quorum.Stories.BadDays;

namespace Quorum.Stories.BadDays;

/// <summary>
/// The table of bad days on simulated nodes. <c>QUORUM_DAYS=a+b</c> chooses rows, and <c>QUORUM_DAYS_RUNTIME=containers</c> gives them real
/// nodes. What each day printed is in <c>artifacts/bad-days</c>.
/// </summary>
public sealed class BadDayTests(BadDayTests.Days days) : IClassFixture<BadDayTests.Days>
{
    internal static readonly string Repository = FindRepository();

    private static readonly IReadOnlyList<BadDay> Chosen = Environment.GetEnvironmentVariable("QUORUM_DAYS") is { Length: > 0 } names
        ? [.. names.Split('+').Select(name => BadDay.All.Single(day => day.Name == name))]
        : BadDay.All;

    public static TheoryData<string> Names => [.. Chosen.Select(day => day.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    [Trait("Kind", "Scenario")]
    public async Task Day_FollowedAsPrinted_EndsGreenWithItsDocuments(string name)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the days change volumes as a POSIX machine has them");

        Assert.Contains("green", await days.EndOf(name), StringComparison.Ordinal);
    }

    [Fact]
    public void Runbooks_EachOfThem_IsARow() => Assert.Equal(
        Directory.GetFiles(Path.Combine(Repository, "docs", "runbooks")).Select(Path.GetFileNameWithoutExtension)
            .Except(["README"]).Order(),
        BadDay.All.Select(day => day.Runbook).OfType<string>().Distinct().Order());

    [Theory]
    [InlineData("  → ./build.sh Deploy starts it; its log: ./build.sh Logs --logs-of es-a1", "Deploy")]
    [InlineData("  → see ./build.sh Docs red\n  → ./build.sh WipeSlot --slot-to-wipe es-a1.", "WipeSlot --slot-to-wipe es-a1")]
    [InlineData("  → ./build.sh Deploy --profile b, then ./build.sh Smoke --profile b", "Deploy --profile b|Smoke --profile b")]
    [InlineData(
        "Nothing was changed.\n  → to go on: ./build.sh RestoreData --restore-indices a+.ds-b-1 --confirm days.",
        "RestoreData --restore-indices a+.ds-b-1 --confirm days")]
    [InlineData("./build.sh Deploy stands in no advice", "")]
    public void Advice_AsPrinted_IsReadAsAPersonCopiesIt(string printed, string commands) =>
        Assert.Equal(commands, string.Join('|', PrintedAdvice.First(printed)?.Commands ?? []));

    private static string FindRepository()
    {
        var folder = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(folder, "Quorum.slnx"))) folder = Path.GetDirectoryName(folder)!;
        return folder;
    }

    /// <summary>The days mostly wait for their clusters, so several pass at once. The first test that asks starts them all.</summary>
    public sealed class Days : IAsyncDisposable
    {
        private const int SimulatedAtOnce = 4;
        private static readonly string Runtime = Environment.GetEnvironmentVariable("QUORUM_DAYS_RUNTIME") ?? "simulated";

        private readonly SemaphoreSlim _free = new(Runtime == "simulated" ? SimulatedAtOnce : 1);
        private readonly SettledClusters _clusters = new(Repository, Runtime);
        private Dictionary<string, Task<string>>? _ends;

        internal Task<string> EndOf(string name) => (_ends ??= Chosen.ToDictionary(day => day.Name, PlayAsync))[name];

        public async ValueTask DisposeAsync()
        {
            await ((Task)Task.WhenAll(_ends?.Values.AsEnumerable() ?? [])).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await _clusters.DisposeAsync();
            _free.Dispose();
        }

        private Task<string> PlayAsync(BadDay day) => Task.Run(async () =>
        {
            await _free.WaitAsync();
            try
            {
                return await day.PlayAsync(_clusters, CancellationToken.None);
            }
            finally
            {
                _free.Release();
            }
        });
    }
}
