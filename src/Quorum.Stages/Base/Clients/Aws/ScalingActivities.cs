using static Quorum.Base.Clients.Aws.QueryCall;

namespace Quorum.Base.Clients.Aws;

/// <summary>What an Auto Scaling group did, or tried to do.</summary>
/// <param name="Status">AWS's name for the status, such as <c>Successful</c> or <c>Failed</c>.</param>
/// <param name="Text">AWS's reason for a failure, and otherwise its description of the activity.</param>
internal sealed record ScalingActivity(string Status, string Text)
{
    public bool HasFailed => Status is "Failed" or "Cancelled";

    public override string ToString() => $"{Status}: {Text.TrimEnd('.')}";
}

/// <summary>Reads Auto Scaling activities over HTTP, because a NuGet feed may lack the SDK's Auto Scaling package.</summary>
/// <param name="http">An HTTP client that signs requests for <see cref="Service"/> and sends them to its endpoint.</param>
internal sealed class ScalingActivities(HttpClient http)
{
    public const string Service = "autoscaling";

    private const string Operation = "DescribeScalingActivities";

    /// <summary>Reads the group's last activity. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
    /// <returns>Null if the group had no activity in the six weeks of history that AWS keeps.</returns>
    public Task<ScalingActivity?> ReadLatestAsync(string group, CancellationToken cancellation) =>
        AwsFailures.Classify($"{Service}:{Operation}", () => QueryAsync(group, cancellation), cancellation);

    private async Task<ScalingActivity?> QueryAsync(string group, CancellationToken cancellation)
    {
        var activities = await QueryApi.AutoScaling.CallAsync(
            http, Operation, [new("AutoScalingGroupName", group), new("MaxRecords", "1")], "Activities", cancellation);
        var last = activities.Elements().FirstOrDefault();
        if (last is null) return null;

        var status = Find(last, "StatusCode")?.Value ?? "";
        var text = Find(last, "StatusMessage") ?? Find(last, "Description");
        return new(status, text?.Value.ReplaceLineEndings(" ") ?? "");
    }
}
