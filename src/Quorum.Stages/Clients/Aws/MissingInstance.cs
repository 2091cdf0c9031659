namespace Quorum.Clients.Aws;

/// <summary>
/// An Auto Scaling group without its instance. Pulumi does not wait for one, so only the group knows why none came.
/// </summary>
/// <param name="Name">The slot's name, or <c>the bastion</c>.</param>
/// <param name="Activity">The group's last activity. It is null when there is none, or it could not be read.</param>
/// <param name="Why">The reason, as a sentence without its full stop.</param>
internal sealed record MissingInstance(string Name, ScalingActivity? Activity, string Why)
{
    /// <summary>Service Quotas has this code for "Running On-Demand Standard instances".</summary>
    private const string StandardInstances = "L-1216C47A";

    /// <summary>EC2 says these when a zone has none of a type now, or never has.</summary>
    private static readonly string[] NoCapacity = ["do not have sufficient", "is not supported in"];

    /// <summary>Somebody has deleted the group.</summary>
    public bool LacksGroup { get; init; }

    public bool LacksCapacity =>
        Activity is { HasFailed: true, Text: var text } && NoCapacity.Any(words => text.Contains(words, StringComparison.Ordinal));

    public bool LacksTargetGroup =>
        Activity is { HasFailed: true, Text: var text } && text.Contains("target groups not found", StringComparison.Ordinal);

    /// <summary>No instance is on its way.</summary>
    public bool IsRefused => LacksGroup || Activity is { HasFailed: true };

    /// <summary>
    /// Says what a person must do. It is null when the group may succeed by itself, or the reason is not a known one.
    /// </summary>
    public string? WayOut => Activity?.Text switch
    {
        string text when text.Contains("vCPU limit", StringComparison.OrdinalIgnoreCase) =>
            $"ask for more vCPUs in the AWS console: Service Quotas, EC2, quota {StandardInstances}",
        string text when text.Contains("Free Tier", StringComparison.OrdinalIgnoreCase) =>
            "upgrade the account to the paid plan in the AWS console: "
                + "the Free plan starts only a few small instance types",
        _ => null,
    };

    /// <summary>Asks the group why. A failure of AWS is not thrown, because the caller has its own to report.</summary>
    public static async Task<MissingInstance> ReadAsync(
        HttpClient autoScaling, string name, string group, CancellationToken cancellation)
    {
        return await AwsFailures.OrElse(Unread, async () =>
        {
            var last = await new ScalingActivities(autoScaling).LastAsync(group, cancellation);
            var why = last is null
                ? "the Auto Scaling group shows no activity"
                : $"the last scaling activity says {last}";
            return new MissingInstance(name, last, why);
        });

        MissingInstance Unread(Exception failure)
        {
            var cause = (failure.InnerException as Amazon.Runtime.AmazonServiceException)?.ErrorCode ?? "no answer";
            if (cause == "ValidationError") return new(name, null, $"the Auto Scaling group {group} does not exist") { LacksGroup = true };

            var command = $"aws autoscaling describe-scaling-activities --auto-scaling-group-name {group}";
            var why = $"the last scaling activity could not be read ({cause}); an administrator sees it with {command}";
            return new(name, null, why);
        }
    }

    /// <summary>Returns one sentence for each reason, without its full stop.</summary>
    public static IEnumerable<string> Describe(IEnumerable<MissingInstance> all) =>
        from missing in all
        group missing.Name by missing.Why into same
        let verb = same.Count() == 1 ? "has" : "have"
        select $"{string.Join(", ", same)} {verb} no instance: {same.Key}";

    /// <param name="then">What to do when the instances are there, or may come by themselves.</param>
    public static string WayOutOf(IEnumerable<MissingInstance> all, string then) =>
        string.Join('\n', all.Select(missing => missing.WayOut).OfType<string>().Distinct().Append(then));
}
