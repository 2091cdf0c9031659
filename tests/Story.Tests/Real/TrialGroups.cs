using System.Globalization;

namespace Quorum.Stories.Real;

/// <summary>Cuts the trials of each cluster into groups that fit into one job. A part of a run plays whole groups.</summary>
internal static class TrialGroups
{
    public const int MostSeconds = 900;

    /// <summary>Only a seed that somebody names has no line in the file.</summary>
    private const int SecondsOfASeed = 150;

    /// <summary>How long each trial takes, from <c>seconds.txt</c>.</summary>
    public static Dictionary<string, int> Seconds { get; } =
        File.ReadLines(Path.Combine(ProcessRun.Repository, "tests", "Story.Tests", "Real", "seconds.txt"))
            .Where(line => line is not ("" or ['#', ..]))
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .ToDictionary(words => words[0], words => int.Parse(words[1], CultureInfo.InvariantCulture));

    /// <summary>The seconds of a group's first trial include the deployment that it needs.</summary>
    public static IEnumerable<(RealTrial Trial, string Group, int Seconds)> Of(IEnumerable<RealTrial> trials)
    {
        foreach (var cluster in trials.GroupBy(trial => trial.Cluster))
        {
            var (group, used) = (0, 0);
            foreach (var trial in cluster)
            {
                var seconds = SecondsOf(trial.Name);
                if (used > 0 && used + seconds > MostSeconds)
                {
                    (group, used) = (group + 1, 0);
                    seconds += SecondsOf(trial.BeginsSettled ? "first-deployment-small" : trial.Cluster);
                }

                used += seconds;
                yield return (trial, $"{trial.Cluster} {group}", seconds);
            }
        }
    }

    private static int SecondsOf(string trial) => Seconds.GetValueOrDefault(trial, SecondsOfASeed);
}
