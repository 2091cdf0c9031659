using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ec2;

/// <summary>
/// Reports an Auto Scaling group's latest activity. No history is stored, so the activity is derived from the group's current state.
/// </summary>
internal static class AutoScalingArea
{
    private const string ValidationError = "ValidationError";
    private const int MaxRecords = 100, GuidBytes = 16;

    public static void Map(World world, AwsOperations operations)
    {
        operations.AddService(AwsXml.AutoScaling, "autoscaling", request => [new($"autoscaling:{request.Operation}", ResourceOf(request))]);
        operations.Add(AwsXml.AutoScaling, "DescribeScalingActivities", request => Describe(world, request));
    }

    /// <summary>Returns the IAM resource for a request. Describe calls do not support resource-level permissions.</summary>
    private static string ResourceOf(AwsRequest request) => request.Operation.StartsWith("Describe", StringComparison.Ordinal)
        ? Right.Any
        : $"arn:aws:autoscaling:{request.Region}:{World.Account}:autoScalingGroup:{Guid.Empty}"
            + $":autoScalingGroupName/{request.Text("AutoScalingGroupName")}";

    private static object Describe(World world, AwsRequest request)
    {
        request.Refuse(ValidationError, "ActivityIds", "Filters", "IncludeDeletedGroups", "NextToken");
        RequireOneRecord(request.Text("MaxRecords"));
        var name = request.Text("AutoScalingGroupName")
            ?? throw AwsException.NotModelled("Listing the activities of all groups", ValidationError);

        var inventory = world.Get<Inventory>();
        var key = inventory.Groups.Keys.FirstOrDefault(each => inventory.Groups[each].Name == name)
            ?? throw new AwsException(ValidationError, $"AutoScalingGroup name not found - {name}");

        var last = LastActivity(world, inventory, key);
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{name} {last.Description}"));
        var activity = new
        {
            ActivityId = new Guid(hash.AsSpan(0, GuidBytes)),
            AutoScalingGroupName = name,
            last.Description,
            Cause = "The desired and the actual capacity differed.",
            StartTime = $"{last.At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}",
            StatusCode = last.Status,
            StatusMessage = last.Reason,
        };
        return new { Activities = new[] { activity } };
    }

    private static void RequireOneRecord(string? maxRecordsText)
    {
        var isNumber = int.TryParse(maxRecordsText ?? $"{MaxRecords}", CultureInfo.InvariantCulture, out var records);
        if (!isNumber || records is < 1 or > MaxRecords)
            throw new AwsException(ValidationError, $"MaxRecords must be between 1 and {MaxRecords}");
        if (records > 1) throw AwsException.NotModelled("Listing more than a group's last activity", ValidationError);
    }

    private static Activity LastActivity(World world, Inventory inventory, string key)
    {
        var now = world.UtcNow;
        var instance = inventory.Instances.FindLast(each => each.Group == key);
        if (instance is { Runs: true }) return new("Successful", $"Launching a new EC2 instance: {instance.Id}", instance.LaunchedAt);

        var group = inventory.Groups[key];
        if (!group.IsEmpty && !GroupInstances.CanLaunch(world, inventory, group))
        {
            var type = inventory.Templates.Find(template => template.Id == group.TemplateId)?.Latest.Type;
            var reason = group.LacksTargetGroup
                ? "One or more target groups not found. Validating load balancer configuration failed."
                : $"We currently do not have sufficient {type} capacity in the Availability Zone you requested "
                    + $"({group.Subnets.Values.First()}). Launching EC2 instance failed.";
            return new("Failed", $"Launching a new EC2 instance.  Status Reason: {reason}", now, reason);
        }

        return instance is null
            ? new("InProgress", "Launching a new EC2 instance", now)
            : new("InProgress", $"Terminating EC2 instance: {instance.Id}", now);
    }

    private sealed record Activity(string Status, string Description, DateTimeOffset At, string? Reason = null);
}
