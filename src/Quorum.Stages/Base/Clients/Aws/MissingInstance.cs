using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// An Auto Scaling group that has no instance. Pulumi does not wait for the instance, so only the group's scaling activity shows why the
/// launch failed.
/// </summary>
/// <param name="Name">The slot's name, or <c>the bastion</c>.</param>
/// <param name="Activity">The group's last activity. It is null when there is none, or it could not be read.</param>
/// <param name="Why">The reason, as a sentence without its full stop.</param>
internal sealed record MissingInstance(string Name, ScalingActivity? Activity, string Why)
{
    /// <summary>The Service Quotas code for "Running On-Demand Standard instances".</summary>
    public const string StandardInstancesQuotaCode = "L-1216C47A";

    /// <summary>Phrases in EC2's errors when an instance type is temporarily or permanently unavailable in a zone.</summary>
    private static readonly string[] NoCapacityPhrases = ["do not have sufficient", "is not supported in"];

    /// <summary>True if the Auto Scaling group has been deleted.</summary>
    public bool LacksGroup { get; init; }

    public bool LacksCapacity =>
        Activity is { HasFailed: true, Text: var text } && NoCapacityPhrases.Any(phrase => text.Contains(phrase, StringComparison.Ordinal));

    public bool LacksTargetGroup =>
        Activity is { HasFailed: true, Text: var text } && text.Contains("target groups not found", StringComparison.Ordinal);

    /// <summary>True if no instance is launching, because the group is missing or its last activity failed.</summary>
    public bool CannotLaunch => LacksGroup || Activity is { HasFailed: true };

    /// <summary>The action that the user must take. Null if the group may recover by itself, or if the cause is not recognised.</summary>
    public string? RecoveryAdvice => Activity?.Text switch
    {
        string text when text.Contains("vCPU limit", StringComparison.OrdinalIgnoreCase) =>
            $"ask for more vCPUs in the AWS console: Service Quotas, EC2, quota {StandardInstancesQuotaCode}",
        string text when text.Contains("Free Tier", StringComparison.OrdinalIgnoreCase) =>
            "upgrade the account to the paid plan in the AWS console "
                + "(the Free plan allows only a few small instance types)",
        _ => null,
    };

    /// <summary>
    /// Reads why the group has no instance. It does not throw on AWS errors, because the caller is already reporting a failure.
    /// </summary>
    public static async Task<MissingInstance> ReadAsync(
        HttpClient autoScaling, string name, string group, CancellationToken cancellation)
    {
        return await AwsFailures.OrElse(FromReadFailure, async () =>
        {
            var last = await new ScalingActivities(autoScaling).ReadLatestAsync(group, cancellation);
            var why = last is null
                ? "the Auto Scaling group has not reported an attempt to launch an instance yet"
                : $"the last scaling activity reports {last}";
            return new MissingInstance(name, last, why);
        });

        MissingInstance FromReadFailure(Exception failure)
        {
            var cause = (failure.InnerException as Amazon.Runtime.AmazonServiceException)?.ErrorCode ?? "no response";
            if (cause == "ValidationError") return new(name, null, $"the Auto Scaling group {group} does not exist") { LacksGroup = true };

            var command = ShellCommand.Of($"aws autoscaling describe-scaling-activities --auto-scaling-group-name {group}");
            var why = $"the last scaling activity could not be read ({cause}); an administrator can read it with {command}";
            return new(name, null, why);
        }
    }

    /// <summary>Describes why the instances are missing, in one sentence per distinct reason. The sentences have no full stop.</summary>
    public static IEnumerable<string> Describe(IEnumerable<MissingInstance> all) =>
        from missing in all
        group missing.Name by missing.Why into namesByReason
        let verb = namesByReason.Count() == 1 ? "has" : "have"
        select $"{string.Join(", ", namesByReason)} {verb} no instance: {namesByReason.Key}";

    /// <summary>Returns advice for instances that failed to launch, one step per line, such as raising the vCPU quota.</summary>
    /// <param name="nextStep">The last line of the advice, such as running the command again.</param>
    public static string NextStepsOf(IEnumerable<MissingInstance> all, string nextStep) =>
        string.Join('\n', all.Select(missing => missing.RecoveryAdvice).OfType<string>().Distinct().Append(nextStep));
}
