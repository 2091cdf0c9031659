using System.Globalization;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>Splits each cluster's end-to-end tests into groups that fit into one CI job. A group is never divided between jobs.</summary>
internal static class EndToEndGroups
{
    public const int MaxSeconds = 900;

    /// <summary>The assumed duration of a test for a manually chosen seed. All other tests are listed in <c>seconds.txt</c>.</summary>
    private const int SecondsPerSeedTest = 150;

    /// <summary>The duration of each test, from <c>seconds.txt</c>.</summary>
    public static Dictionary<string, int> SecondsByTest { get; } =
        File.ReadLines(Path.Combine(ProcessRun.Repository, "tests", "Scenario.Tests", "EndToEnd", "seconds.txt"))
            .Where(line => line is not ("" or ['#', ..]))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToDictionary(words => words[0], words => int.Parse(words[1], CultureInfo.InvariantCulture));

    /// <summary>Assigns each test to a group. The duration of a group's first test includes deploying the cluster.</summary>
    public static IEnumerable<(EndToEndTest Test, string Group, int Seconds)> Of(IEnumerable<EndToEndTest> tests)
    {
        foreach (var cluster in tests.GroupBy(test => test.Cluster))
        {
            var (group, usedSeconds) = (0, 0);
            foreach (var test in cluster)
            {
                var seconds = SecondsOf(test.Name);
                if (usedSeconds > 0 && usedSeconds + seconds > MaxSeconds)
                {
                    (group, usedSeconds) = (group + 1, 0);
                    seconds += SecondsOf(test.ResetsCluster ? "first-deployment-small" : test.Cluster);
                }

                usedSeconds += seconds;
                yield return (test, $"{test.Cluster} {group}", seconds);
            }
        }
    }

    private static int SecondsOf(string testName) => SecondsByTest.GetValueOrDefault(testName, SecondsPerSeedTest);
}
