using Infra.Tests.Policies;
using Quorum.Infra.Components;

namespace Infra.Tests.Graph;

public sealed class AlarmPageTests
{
    private const string AlarmType = "aws:cloudwatch/metricAlarm:MetricAlarm";
    private const string Mark = "<!-- The rest is written from AlarmText.cs by AlarmPageTests. -->\n";

    private static readonly Quorum.Infra.InfraConfig All =
        Configs.Full with { Kibana = true, SnapshotInterval = "30m", BackupBucket = "acme-backups@eu-west-3" };

    [Fact]
    public async Task Description_OfEveryAlarm_HasAHeadlineAndStepsWithinTheLimitOfAws()
    {
        var alarms = (await All.GraphAsync()).OfType(AlarmType).ToList();
        Assert.NotEmpty(alarms);
        Assert.All(alarms, alarm =>
        {
            var text = alarm.Text("alarmDescription")!;
            Assert.Matches(@"^.+: \./build\.sh Docs [a-z-]+\n\n1\. .+\n2\. ", text);
            // Status prints the headline, also on the embedded AWS, where an alarm's hour passes in seconds.
            Assert.DoesNotMatch("hour|minute", text.Split('\n')[0]);
            Assert.Contains("\nCondition: ", text);
            Assert.DoesNotMatch("CLUSTER|SLOT|LOGS", text);
            var longest = alarm.Text("name")!.Split('/')[..^1].Aggregate(text, (all, name) => all.Replace(name, new string('x', 64)));
            Assert.InRange(longest.Length, 1, 1024);
        });
    }

    /// <summary>QUORUM_ACCEPT=1 writes the page.</summary>
    [Fact]
    public async Task Page_OfAlarms_SaysWhatTheAlarmsSay()
    {
        var folder = SecurityDocumentTests.Docs;
        var file = Path.Combine(folder, "alarms.md");
        var names = (await All.GraphAsync()).OfType(AlarmType).Select(alarm => alarm.Text("name")!.Split('/')).ToList();
        var expected = $"{Read().Split(Mark)[0]}{Mark}\n| alarm | condition | what to do |\n| --- | --- | --- |\n"
            + string.Concat(AlarmText.All.Select(Row));
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1") await File.WriteAllTextAsync(file, expected);
        Assert.Equal(expected, Read());

        string Read() => File.ReadAllText(file).ReplaceLineEndings("\n");

        string Row(AlarmText text)
        {
            var owner = names.First(name => name[^1] == text.Kind) is [_, _] ? "" : "SLOT/";
            var page = Directory.GetFiles(folder, $"{text.Headline.Split(' ')[^1]}.md", SearchOption.AllDirectories).Single();
            var link = $"[{File.ReadLines(page).First()[2..]}]({Path.GetRelativePath(folder, page).Replace('\\', '/')})";
            return $"| `{owner}{text.Kind}` | {text.FiresWhen} | {(page == file ? string.Join(' ', text.Steps) : link)} |\n";
        }
    }
}
