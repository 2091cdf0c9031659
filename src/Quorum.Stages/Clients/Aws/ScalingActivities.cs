using static Quorum.Clients.Aws.QueryCall;

namespace Quorum.Clients.Aws;

/// <summary>What an Auto Scaling group did, or tried to do.</summary>
/// <param name="Status">AWS's name for the status, such as <c>Successful</c> or <c>Failed</c>.</param>
/// <param name="Text">AWS's reason for a failure, and otherwise its description of the activity.</param>
internal sealed record ScalingActivity(string Status, string Text)
{
    public bool HasFailed => Status is "Failed" or "Cancelled";

    public override string ToString() => $"{Status}: {Text.TrimEnd('.')}";
}

/// <summary>Reads what Auto Scaling did, without the SDK's package, which a NuGet feed may lack.</summary>
/// <param name="http">A client that signs for <see cref="Service"/>, and has its address.</param>
internal sealed class ScalingActivities(HttpClient http)
{
    public const string Service = "autoscaling", ApiVersion = "2011-01-01";

    private const string Operation = "DescribeScalingActivities";

    /// <summary>Reads the group's last activity. It fails as <see cref="AwsFailures.Classify"/> does.</summary>
    /// <returns>Null when the group has done nothing in the six weeks that AWS remembers.</returns>
    public Task<ScalingActivity?> LastAsync(string group, CancellationToken cancellation) =>
        AwsFailures.Classify($"{Service}:{Operation}", () => AskAsync(group, cancellation), cancellation);

    private async Task<ScalingActivity?> AskAsync(string group, CancellationToken cancellation)
    {
        using var form = new FormUrlEncodedContent(
        [
            new("Action", Operation),
            new("Version", ApiVersion),
            new("AutoScalingGroupName", group),
            new("MaxRecords", "1"),
        ]);
        var activities = await PostAsync(http, form, "Auto Scaling", "Activities", cancellation);
        var last = activities.Elements().FirstOrDefault();
        if (last is null) return null;

        var status = Find(last, "StatusCode")?.Value ?? "";
        var text = Find(last, "StatusMessage") ?? Find(last, "Description");
        return new(status, text?.Value.ReplaceLineEndings(" ") ?? "");
    }
}
