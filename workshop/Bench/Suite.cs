using System.Text.Json;

namespace Quorum.Bench;

/// <summary>
/// Reports the test durations that the last <c>.ci/run</c> recorded, because running the tests again would take too long.
/// </summary>
internal static class Suite
{
    private const string TimesFile = "artifacts/ci-times.json";
    private const int TestTargetMinutes = 6, CiTargetMinutes = 30, ShortCommitLength = 7;

    private static readonly JsonSerializerOptions JsonOptions =
        new(JsonSerializerDefaults.Web) { RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true };

    public static async Task RunAsync(Measurements bench)
    {
        var file = Path.Combine(bench.Root, TimesFile);
        var times = File.Exists(file) ? JsonSerializer.Deserialize<CiTimes>(await File.ReadAllTextAsync(file), JsonOptions) : null;
        var heading = times is null
            ? "Tests"
            : $"From a clean clone, at {string.Concat(times.Commit.Take(ShortCommitLength))}: "
                + $"{times.Passed:N0} passed, {times.Failed:N0} failed";
        Add("`./build.sh Test`", times?.Test, TestTargetMinutes);
        Add("`./build.sh TestScenarios`", times?.Scenarios, null);
        Add("`.ci/run`", times?.Ci, CiTargetMinutes);

        void Add(string label, double? seconds, int? targetMinutes) =>
            bench.Add(new(heading, label, "min", seconds is { } took ? [took / 60] : [])
            {
                Aim = targetMinutes,
                Skipped = seconds is null ? $"no `{TimesFile}`" : "",
            });
    }

    private sealed record CiTimes(string Commit, double Test, double Ci, int Passed, int Failed, double? Scenarios = null);
}
