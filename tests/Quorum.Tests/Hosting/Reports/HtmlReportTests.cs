using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorum.Base.Running;
using Quorum.Features.Status;
using Quorum.Foundation;
using Quorum.Hosting.Reports;
using Quorum.Rollout.Observing;
using Quorum.Rollout.Reporting;
using Quorum.Tests.Pipeline.SmokeTestCluster;

namespace Quorum.Tests.Hosting.Reports;

public sealed class HtmlReportTests
{
    private const string Evil = "<script>alert('x')</script>\"&{0}";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Report_OfARun_SaysWhatHappened(bool failed)
    {
        var html = HtmlReport.Render(SampleReport.Of(failed));
        Assert.Contains(failed ? "✗ failed" : "✓ succeeded", html);
        string[] parts =
        [
            "BuildImage", "sha256:1111", "es-a1 stopping", "exit 143", "logs[3] has its only started copy", "on attempt 2",
            "Delete or move indices", "aws:ec2/launchTemplate:LaunchTemplate", "health yellow", "writer 1 got no response", "es-c2",
        ];
        Assert.All(parts, part => Assert.Contains(part, html));
        Assert.Equal(failed, html.Contains("vm.max_map_count", StringComparison.Ordinal));
    }

    /// <summary>Once it stood there three times, and a sentence was set like a command.</summary>
    [Fact]
    public void Report_OfAFailure_SaysItOnceAtTheTopWithItsCommand()
    {
        var sample = SampleReport.Of(failed: true);
        const string reason = "es-b1 did not start with the new revision: unknown setting [x]";
        var stage = sample.Stages[3] with { Summary = reason, Next = "correct images/elasticsearch, then ./build.sh Deploy" };
        var html = HtmlReport.Render(sample with
        {
            Stages = [stage],
            Roll = sample.Roll! with { Reason = reason },
            Failure = $"{reason}\n  → {stage.Next[0]}",
        });
        Assert.Equal(1, Regex.Count(html, "unknown setting"));
        Assert.InRange(html.IndexOf("unknown setting", StringComparison.Ordinal), 1, html.IndexOf(">Stages<", StringComparison.Ordinal));
        Assert.Equal(1, Regex.Count(html, "then <code>./build.sh Deploy</code>"));
    }

    [Fact]
    public void Report_TextFromOutside_IsEncodedEverywhere()
    {
        var html = HtmlReport.Render(Hostile());
        Assert.DoesNotContain("<script", html, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain("onload=\"", html, StringComparison.OrdinalIgnoreCase);
        Assert.Contains("&lt;script&gt;", html);
        // Every place shows the text: nothing was dropped.
        Assert.True(Regex.Count(html, Regex.Escape("&lt;script&gt;")) >= 20, $"{Regex.Count(html, Regex.Escape("&lt;script&gt;"))}");
    }

    [Fact]
    public void Report_IsSelfContained()
    {
        var html = HtmlReport.Render(SampleReport.Of());
        Assert.DoesNotMatch(@"(src|href)\s*=|url\(|@import|<link|<script", html);
        Assert.Contains("default-src 'none'", html);
        Assert.Contains("prefers-color-scheme: dark", html);
        Assert.Contains("name=\"viewport\"", html);
    }

    [Fact]
    public void Report_Markup_IsWellFormedAndPicturesHaveTextAlternatives()
    {
        var html = HtmlReport.Render(Hostile());
        var body = html[
            html.IndexOf("<main>", StringComparison.Ordinal)..(html.IndexOf("</main>", StringComparison.Ordinal) + "</main>".Length)
        ];
        var tree = XDocument.Parse(body);
        var ids = tree.Descendants().Select(element => element.Attribute("id")?.Value).OfType<string>().ToList();
        Assert.Equal(ids.Count, ids.Distinct().Count());
        // Only the timeline is a picture.
        var picture = Assert.Single(tree.Descendants("svg"));
        Assert.Equal("img", picture.Attribute("role")?.Value);
        Assert.All(picture.Attribute("aria-labelledby")!.Value.Split(' '), id =>
            Assert.NotEmpty(picture.Descendants().Single(element => element.Attribute("id")?.Value == id).Value));
        Assert.All(tree.Descendants("table"), table => Assert.NotEmpty(table.Element("caption")!.Value));
    }

    [Fact]
    public void Report_Bars_StayInsideThePicture()
    {
        var roll = SampleReport.Of().Roll!;
        // A resumed roll may have spans that begin before it or end after it.
        var early = roll with
        {
            Slots =
            [
                .. roll.Slots.Select(slot =>
                    slot with { Spans = [new(SlotActivity.Starting, roll.Started.AddHours(-1), roll.Ended.AddHours(1))] }),
            ],
        };
        var tree = XDocument.Parse($"<div>{TimelineSvg.Draw(early)}</div>");
        var height = Number(tree.Descendants("svg").Single(), "height");
        Assert.NotEmpty(tree.Descendants("rect"));
        Assert.All(tree.Descendants("rect"), bar =>
        {
            var (x, width) = (Percent(bar, "x"), Percent(bar, "width"));
            Assert.InRange(x, 0, 100);
            Assert.InRange(x + width, 0, 100);
            Assert.InRange(Number(bar, "y") + Number(bar, "height"), 0, height);
        });
    }

    [Theory]
    [InlineData(2)]
    [InlineData(30)]
    public void Timeline_OfAnySize_KeepsEachNameBesideItsBars(int slotsPerZone)
    {
        var tree = XDocument.Parse($"<div>{TimelineSvg.Draw(SampleReport.Of(slotsPerZone: slotsPerZone).Roll!)}</div>");
        var top = 0.0;
        var rows = tree.Descendants("span")
            .Select(span => (Name: span.Value, Top: top, Bottom: top += Height(span.Attribute("style")!.Value)))
            .ToList();
        Assert.Equal(top, Number(tree.Descendants("svg").Single(), "height"));
        foreach (var bar in tree.Descendants("rect").Where(bar => bar.Attribute("class")!.Value == "stopping"))
        {
            var row = rows.Single(row => row.Name == bar.Value.Split(' ')[0]);
            Assert.InRange(Number(bar, "y"), row.Top, row.Bottom);
            Assert.InRange(Number(bar, "y") + Number(bar, "height"), row.Top, row.Bottom);
        }
        static double Height(string style) => Number(Regex.Match(style, @"^height:([\d.]+)px").Groups[1].Value);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(180)]
    [InlineData(2500)]
    public void Timeline_OnAPhone_KeepsTwoLabelsFarApart(int seconds)
    {
        var roll = SampleReport.Of().Roll!;
        var tree = XDocument.Parse($"<div>{TimelineSvg.Draw(roll with { Ended = roll.Started.AddSeconds(seconds) })}</div>");
        Assert.Collection(
            tree.Descendants("text").Where(label => label.Attribute("class")!.Value == "soft"),
            first => Assert.Equal(0, Percent(first, "x")),
            second => Assert.InRange(Percent(second, "x"), 33, 67));
    }

    [Fact]
    public void Topology_ManySlots_IsShownZoneByZoneWithWhatChanged()
    {
        var html = HtmlReport.Render(SampleReport.Of(slotsPerZone: 30));
        Assert.Contains("<caption>us-east-1a: 30 slots, 30 with a changed image</caption>", html);
        Assert.Contains("<caption>us-east-1c: 29 of 30 slots in the cluster, 30 with a changed image</caption>", html);
        Assert.Equal(90, Regex.Count(html, "8.17.1 → 8.17.2"));
        Assert.Matches("<tr class=\"bad\"><td[^>]*>es-c2</td><td[^>]*>not in the cluster</td>", html);
    }

    [Fact]
    public void Topology_ASlotThatLeft_SaysWhatItWas()
    {
        var sample = SampleReport.Of() with { Stages = [], Roll = null, Smoke = null };
        var zone = sample.Before!.Zones[0];
        var left = sample.Before with { Zones = [zone with { Slots = [zone.Slots[0] with { InCluster = false, Version = "" }] }] };
        var text = HtmlReport.Render(sample with { After = left });
        Assert.Contains("votes → not in the cluster", text);
        Assert.Contains("8.17.1 → –", text);
        // Known only before the run: shown without an arrow.
        Assert.DoesNotContain("→", HtmlReport.Render(sample with { After = null }));
        Assert.DoesNotContain("→", HtmlReport.Render(sample with { Before = null }));
    }

    [Fact]
    public void Table_TimesStayOnOneLineAndAnEmptyColumnIsLeftOut()
    {
        var sample = SampleReport.Of();
        var html = HtmlReport.Render(
            sample with { Smoke = sample.Smoke! with { Checks = [new("health-green", Verdict.Pass, "green", "", 1)] } });
        Assert.Contains("<td class=\"line\" data-head=\"Time\">3.2 s</td>", html);
        Assert.Matches(@"td\.line \{ white-space:nowrap; \}", html);
        Assert.DoesNotContain("Remedy", html);
        Assert.Contains("Remedy", HtmlReport.Render(sample));
    }

    [Fact]
    public void Checks_ThatFailed_ComeFirst()
    {
        var html = HtmlReport.Render(SampleReport.Of());
        int At(string check) => html.IndexOf($">{check}<", StringComparison.Ordinal);
        Assert.InRange(At("disk-below-low-watermark"), 1, At("health-green"));
        Assert.InRange(At("health-green"), 1, At("one-cluster-uuid"));
    }

    private static double Percent(XElement element, string name) =>
        element.Attribute(name)!.Value is var value && value.EndsWith('%')
            ? Number(value[..^1])
            : throw new FormatException($"{name} = {value} is no percentage");

    private static double Number(XElement element, string name) => Number(element.Attribute(name)!.Value);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);

    [Fact]
    public void Report_RollWithoutLength_IsDrawn()
    {
        var nothing = new RollTimeline(Healthy.Now, Healthy.Now, "nothing to do", "", [new("es-a1", "za", [])], [], [], []);
        var html = HtmlReport.Render(new RunReport { ClusterName = "q", Profile = "local", At = Healthy.Now, Stages = [], Roll = nothing });
        Assert.DoesNotContain("NaN", html);
        Assert.DoesNotContain("∞", html);
    }

    /// <summary>A report in which every text is hostile.</summary>
    internal static RunReport Hostile()
    {
        var sample = SampleReport.Of(failed: true);
        var outcome = StageOutcome.Changed(Evil, Evil, (Evil, Evil)) with { Next = Evil };
        ClusterStatus Status(ClusterStatus status) => status with
        {
            ClusterName = Evil,
            Zones = [new ZoneStatus(Evil, [status.Zones[0].Slots[0] with { Name = Evil, Version = Evil, Digest = Evil }])],
        };
        return sample with
        {
            ClusterName = Evil,
            Profile = Evil,
            Failure = Evil,
            Stages = [outcome],
            Roll = sample.Roll! with
            {
                Outcome = Evil,
                Reason = Evil,
                Slots = [new(Evil, Evil, [new(SlotActivity.Failed, Healthy.Now, Healthy.Now.AddSeconds(5), Evil)], Evil)],
                Gaps = [new(Evil, Healthy.Now, Healthy.Now.AddSeconds(2))],
                Waits = [new(Evil, Evil, Healthy.Now, Healthy.Now.AddSeconds(2))],
                Health = [new(HealthStatus.Red, Healthy.Now, Healthy.Now.AddSeconds(1))],
            },
            Proof = sample.Proof! with { Lost = [Evil], Disagreements = [Evil], Gaps = [new(Evil, Healthy.Now, Healthy.Now)] },
            Smoke = sample.Smoke! with { Checks = [new(Evil, Verdict.Fail, Evil, Evil, 1), new(Evil, Verdict.Pass, Evil, "", 2, Evil)] },
            Before = Status(sample.Before!),
            After = Status(sample.After!),
            Infra = [new(Evil, Evil, Evil, Evil)],
        };
    }
}
