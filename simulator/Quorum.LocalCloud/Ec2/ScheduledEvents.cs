using System.Globalization;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ec2;

/// <summary>
/// Simulates scheduled EC2 instance retirements. At the scheduled time, the instance is terminated without warning its node. <c>PUT
/// /_quorum/retirements/{instance}/{days}</c> schedules a retirement, and <c>DELETE</c> on the instance cancels it.
/// </summary>
internal sealed class ScheduledEvents(World world, Inventory inventory) : IStatePart
{
    private const int MaxIds = 100;
    private const string RetirementReason = "The instance is running on degraded hardware";

    private Dictionary<string, Retirement> _retirements = [];

    public string Name => "scheduled-events";

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var events = new ScheduledEvents(world, world.Get<Inventory>());
        world.State.Add(events);
        operations.Add(AwsXml.Ec2, "DescribeInstanceStatus", events.Describe);
        app.MapOwn("PUT", "retirements/{instance}/{days}", context => Change(context, instance =>
        {
            var days = int.Parse($"{context.Request.RouteValues["days"]}", CultureInfo.InvariantCulture);
            events.Schedule(instance, new(world.UtcNow.AddDays(days)));
        }));
        app.MapOwn("DELETE", "retirements/{instance}", context => Change(context, events.Cancel));

        Task<object> Change(HttpContext context, Action<string> change)
        {
            var instance = $"{context.Request.RouteValues["instance"]}";
            world.Do(() => change(instance));
            return Task.FromResult<object>(new { instance });
        }
    }

    public void Write(Utf8JsonWriter writer) => JsonSerializer.Serialize(writer, _retirements);

    public void Read(JsonElement json)
    {
        _retirements = json.Deserialize<Dictionary<string, Retirement>>() ?? [];
        foreach (var (instance, retirement) in _retirements) StartRetirementTimer(instance, retirement);
    }

    private void Schedule(string instance, Retirement retirement)
    {
        if (FindRunningInstance(instance) is null) throw new RefusedException($"instance {instance} is not running");

        _retirements[instance] = retirement;
        world.State.Changed(Name);
        StartRetirementTimer(instance, retirement);
    }

    private void Cancel(string instance)
    {
        var retirement = _retirements.GetValueOrDefault(instance) ?? throw new RefusedException($"{instance} has no scheduled event");
        Schedule(instance, retirement with { IsCancelled = true });
    }

    private void StartRetirementTimer(string instance, Retirement retirement)
    {
        if (retirement.IsCancelled) return;

        var timeLeft = retirement.At - world.UtcNow;
        world.Queue.After(timeLeft > TimeSpan.Zero ? timeLeft : TimeSpan.Zero, () =>
        {
            if (_retirements[instance] == retirement && FindRunningInstance(instance) is { } running)
                GroupInstances.Terminate(world, inventory, running);
        });
    }

    private InventoryInstance? FindRunningInstance(string id) => inventory.Instances.Find(instance => instance.Id == id && instance.Runs);

    private object Describe(AwsRequest request)
    {
        // EC2 does not support tag filters for this call, and Quorum does not need the other filters.
        if (request.Items("Filter").Any() || request.Text("IncludeAllInstances") == "true")
            throw AwsException.NotModelled("A filter of DescribeInstanceStatus", "InvalidParameterValue");

        var ids = request.Texts("InstanceId");
        if (ids.Count > MaxIds)
            throw new AwsException("InvalidInstanceID", $"{ids.Count} exceeds the maximum number of instance IDs ({MaxIds})");
        if (ids.FirstOrDefault(id => !inventory.Instances.Exists(instance => instance.Id == id)) is { } unknown)
            throw new AwsException("InvalidInstanceID.NotFound", $"The instance ID '{unknown}' does not exist");

        var requested = inventory.Instances.Where(instance => instance.Runs && (ids.Count == 0 || ids.Contains(instance.Id)));
        return new
        {
            instanceStatusSet = requested.Select(instance => new
            {
                instanceId = instance.Id,
                availabilityZone = instance.Zone,
                instanceStatus = new
                {
                    status = world.Get<InjectedEc2Faults>().ImpairedResources.Contains(instance.Id) ? "impaired" : "ok",
                },
                eventsSet = _retirements.TryGetValue(instance.Id, out var retirement) ? new[] { DescribeEvent(retirement) } : null,
            }),
        };
    }

    /// <summary>Describes a retirement event. EC2 still lists a cancelled event, and only adds a prefix to its description.</summary>
    private static object DescribeEvent(Retirement retirement) => new
    {
        code = "instance-retirement",
        description = retirement.IsCancelled ? $"[Canceled] {RetirementReason}" : RetirementReason,
        notBefore = $"{retirement.At.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}",
    };

    private sealed record Retirement(DateTimeOffset At, bool IsCancelled = false);
}
