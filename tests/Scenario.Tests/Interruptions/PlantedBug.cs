using Quorum.Base.Clients.Aws;
using Quorum.Base.Running.Unfinished;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Interruptions;

/// <summary>
/// A bug that appears only after an interruption. The test injects it from outside, so the product needs no switch for it.
/// </summary>
/// <param name="ExpectedDifference">The part of the final state that the test must report as different.</param>
/// <param name="WrapRecovery">Runs the recovery with the fault.</param>
internal sealed record PlantedBug(string Situation, string ExpectedDifference, Func<Lab, Func<Task>, Task> WrapRecovery)
{
    public static readonly Dictionary<string, PlantedBug> All = new()
    {
        ["a command is not recorded"] = new("reader", "ann in /_security/", CorruptRecord(_ => [])),
        ["the record loses the goal"] = new("drill-disk", "disk of ", CorruptRecord(work => [work with { Goal = null }])),
        ["the record loses a typed option"] = new("typed-option", "service kibana", CorruptRecord(work => [work with { Settings = [] }])),
        ["a second run deletes nothing"] = new("restore-drill", "quorum-restored-books", WithoutDeletionsAsync),
    };

    private static Func<Lab, Func<Task>, Task> CorruptRecord(Func<WorkRecord, WorkRecord[]> corrupt) => async (lab, recover) =>
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var store = new WorkStore(aws.Ssm, lab.Settings.ParameterPath);
        var records = await store.ReadAsync(lab.Cancellation);
        await store.WriteAsync([.. records!.SelectMany(corrupt)]);
        await recover();
    };

    private static async Task WithoutDeletionsAsync(Lab lab, Func<Task> recover)
    {
        using var skipping = new AddedHandler(() => new SkippedDeletions());
        await recover();
    }

    private sealed class SkippedDeletions : DelegatingHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            request.Method == HttpMethod.Delete
                ? new() { Content = new StringContent("""{"acknowledged":true}""") }
                : await base.SendAsync(request, cancellationToken);
    }
}
