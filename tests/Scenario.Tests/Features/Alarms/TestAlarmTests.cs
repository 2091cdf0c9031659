using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Features.Alarms;
using Quorum.Foundation;
using Quorum.Infra.Export;
using Quorum.Rollout.Driving;
using Quorum.Scenarios.Base.Clients;

namespace Quorum.Scenarios.Features.Alarms;

/// <summary>Tests that <c>TestAlarm</c> succeeds if and only if every address has received the alarm.</summary>
[FromNothing]
public sealed class TestAlarmTests : LabScenario
{
    private const string Ann = "ann+search@example.org", Bob = "bob@example.org";

    [Fact]
    public async Task Alarm_SentByTheDeployRole_ReachesThoseWhoConfirmed()
    {
        using var administrator = await StartAsync($"alarmEmails={Ann},{Bob};gitHubRepository=octo-org@1234/octo-repo@5678");
        Assert.Contains("There is no alarm", (await Lab.FailureOfAsync("TestAlarm")).Summary);
        await Lab.MustAsync("ProvisionInfra");
        var settings = administrator.Settings;
        var role = await TunnelScenarioTests.AssumeDeployRoleAsync(administrator);
        using var workflow = new StageContext(settings, Lab.Clock) { Aws = new(settings, Lab.Clock) { RoleCredentials = role } };
        var asRole = new RunHooks { Role = role };

        await ConfirmAsync(Ann);
        Assert.Contains($"alarm-mails: {Bob} has not confirmed", (await Lab.FailureOfAsync(["Verify"], asRole)).Summary);
        Assert.Contains($"went to {Ann}, but {Bob} has not confirmed", (await Lab.FailureOfAsync(["TestAlarm"], asRole)).Summary);
        Assert.Equal((1, 0), (AlarmMailCount(Ann), AlarmMailCount(Bob)));

        await ConfirmAsync(Bob);
        await Lab.MustAsync("ProvisionInfra");
        Assert.EndsWith($"went to {Ann}, {Bob}", (await Lab.OutcomeOfAsync(["TestAlarm"], asRole)).Summary);
        Assert.Equal((2, 1), (AlarmMailCount(Ann), AlarmMailCount(Bob)));
        await Lab.UntilAlarmAsync("test", "OK");

        var setToOkRequest = new JsonObject { ["AlarmName"] = "quorum-test/red", ["StateValue"] = "OK", ["StateReason"] = "none" };
        await Assert.ThrowsAsync<RefusedPortException>(
            () => CloudWatchCall.SendAsync(workflow.Aws.SigningClient, "SetAlarmState", setToOkRequest, default));
    }

    /// <summary>
    /// Runs each failing case after a successful one, to check that an earlier success in the alarm's history is ignored.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Alarm_WithEachPolicyAndKey_ArrivesOrReportsWhyNot()
    {
        const string topicName = "\"name\":\"quorum-test_alarm-mails\"";
        using var context = await StartAsync($"alarmEmails={Ann};kmsKey=own");
        var graph = JsonNode.Parse(await GraphExport.ExportAsync(context.Settings.Infra, "local"))!.ToJsonString();
        var graphWithUsableKey = GraphWithTopicKey("alias/quorum-test")
            .Replace("logs.eu-central-1.amazonaws.com", "cloudwatch.amazonaws.com")
            .Replace("kms:EncryptionContext:aws:logs:arn", "aws:SourceArn")
            .Replace("arn:aws:logs:eu-central-1:000000000000:log-group:/quorum/quorum-test/*", "arn:aws:cloudwatch:*");
        (string Good, string Bad, string Why)[] cases =
        [
            (graph, graph.Replace("cloudwatch.amazonaws.com", "events.amazonaws.com"), "SNS:Publish"),
            (graph, graph.Replace("alarm:quorum-test/*", "alarm:another/*"), "SNS:Publish"),
            (graphWithUsableKey, GraphWithTopicKey("alias/aws/sns"), "encryption key"),
            (graphWithUsableKey, GraphWithTopicKey("alias/quorum-test"), "encryption key"),
            (graph, graph.Replace(topicName, "\"name\":\"another\""), "Topic does not exist"),
        ];
        var alarm = new TestAlarm(context.Aws, "quorum-test/test", Lab.Clock, default);
        await ApplyAsync(graph);
        await ConfirmAsync(Ann);

        foreach (var (caseIndex, (good, bad, why)) in cases.Index())
        {
            await ApplyAsync(good);
            await alarm.RaiseAsync();
            await ApplyAsync(bad);
            Assert.Contains(why, await FailureAsync(alarm.RaiseAsync()));
            Assert.Equal(caseIndex + 1, AlarmMailCount(Ann));
        }

        string GraphWithTopicKey(string key) => graph.Replace(topicName, $"{topicName},\"kmsMasterKeyId\":\"{key}\"");
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Subscribers_MoreThanAPage_AreAllRead()
    {
        var addresses = Enumerable.Range(100, 101).Select(number => $"{number}@example.org").ToList();
        using var context = await StartAsync($"alarmEmails={string.Join(',', addresses)}");
        await ApplyAsync(await GraphExport.ExportAsync(context.Settings.Infra, "local"));

        var read = await TopicSubscribers.ReadAsync(context.Aws, context.Settings.Infra.Arn("sns", "quorum-test_alarm-mails"), default);

        Assert.Equal(addresses, read.Select(subscriber => subscriber.Name).Order());
    }

    private static async Task<string> FailureAsync(Task run) => (await Assert.ThrowsAsync<StageException>(() => run)).Message;

    private async Task<StageContext> StartAsync(string options)
    {
        Lab.Set("InfraOptions", options);
        await Lab.MustAsync("LocalUp");
        return new(Lab.Settings, Lab.Clock);
    }

    private async Task ApplyAsync(string graph)
    {
        using var http = new LocalAccessKey(Lab.Settings.LocalKeyFile).Client();
        using var answer = await http.PostAsync($"{Lab.Settings.LocalEndpoint}/_quorum/apply", new StringContent(graph));
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
    }

    private async Task ConfirmAsync(string address)
    {
        var link = Assert.Single(MailOf(address), line => line.StartsWith("http", StringComparison.Ordinal));
        using var browser = new HttpClient(HttpTransport.CreateHandler(new SocketsHttpHandler { UseProxy = false }));
        await Assert.ThrowsAsync<HttpRequestException>(() => browser.GetStringAsync($"{link}0"));
        await browser.GetStringAsync(link);
    }

    private int AlarmMailCount(string address) => MailOf(address).Count(line => line.Contains("ALARM: \"quorum-test/test\""));

    private string[] MailOf(string address) =>
        RepositoryCopy.Read(Path.Combine(Lab.Settings.LocalFolder, "mail", $"{address}.txt")).Split('\n');
}
