using Quorum.Base.Cluster;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Foundation;
using Quorum.Infra.Alarms;
using Quorum.Infra.Components;
using Quorum.Rollout;

namespace Quorum.Features.Alarms;

/// <summary>Sends a test alarm along the same route as a real alarm, and reports the recipients.</summary>
internal sealed record TestAlarmCommand : Command
{
    public override Effect Effect => Effect.ChangesCluster;

    public override string? NameInHistory => null;

    /// <summary>An interrupted run is not recorded as unfinished, because the test alarm resets by itself.</summary>
    public override bool IsRecorded => false;

    public override Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        var alarm = Observability.TestAlarmName(run.Settings.Infra);
        var summary = AlarmTopic.NotifiedTopics(run.Settings.Infra).Any()
            ? $"would raise the alarm {alarm}, which notifies everybody who gets the alarms"
            : "the test alarm would reach nobody: InfraOptions has neither alarmEmails nor alarmTopicArn";
        return Task.FromResult(StageOutcome.Planned(Name, summary));
    }

    /// <exception cref="StageException">The alarm was not sent, or an expected recipient is not subscribed.</exception>
    public override async Task<StageOutcome> RunAsync(CommandRun run)
    {
        await run.Context.RefuseWrongStackAsync(run.Cancellation);

        var config = run.Settings.Infra;
        var alarm = Observability.TestAlarmName(config);
        var topics = await new TestAlarm(run.Context.Aws, alarm, run.Context.Clock, run.Cancellation).RaiseAsync();
        if (run.Settings.Cloud == CloudKind.Local)
            run.Output.Say($"The embedded AWS keeps its mails in {Path.Combine(run.Settings.LocalFolder, "mail")}");

        var notifiedRecipients = new List<string>();
        var problems = AlarmTopic.NotifiedTopics(config).Except(topics)
            .Select(topic => $"the deployed alarms do not notify {topic}, although the profile specifies that topic")
            .ToList();
        var warnings = new List<(string, string)>();
        foreach (var topic in topics)
        {
            try
            {
                var recipients = await AlarmRecipients.ReadAsync(run.Context.Aws, config, topic, run.Cancellation);
                notifiedRecipients.AddRange(recipients.ConfirmedRecipients);
                problems.AddRange(recipients.Problems);
                if (recipients is { ConfirmedRecipients: [], Problems: [] }) problems.Add($"{topic} has no confirmed subscriber");
            }
            catch (Exception failure) when (failure.IsPortFailure)
            {
                // Only warn if the subscribers cannot be listed, because a topic that the user supplied may be in another AWS account.
                notifiedRecipients.Add(topic);
                warnings.Add((StageOutcome.Warning, $"the topic's subscribers could not be read: {failure.Message}"));
            }
        }

        var summary = $"the alarm {alarm} went to {Words.List(notifiedRecipients, none: "nobody")}";
        var conjunction = notifiedRecipients.Count > 0 ? "but" : "because";
        if (problems.Count > 0)
            throw new StageException($"{summary}, {conjunction} {string.Join("; ", problems)}", AlarmRecipients.Remedy);

        return StageOutcome.Changed(Name, summary, [.. warnings]);
    }
}
