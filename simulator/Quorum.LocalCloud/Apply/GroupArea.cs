using System.Globalization;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Handles the calls that describe Auto Scaling groups and change a group's On-Demand percentage. A stack refresh detects the changed
/// percentage.
/// </summary>
internal sealed class GroupArea(World world)
{
    private const string ValidationError = "ValidationError", OnDemandShareField = "OnDemandPercentageAboveBaseCapacity";
    private const int PageSize = 50;

    private IEnumerable<GraphResource> Groups => world.Get<ResourceStore>().Graph.OfType(ResourceTypes.Group);

    public static void Map(World world, AwsOperations operations)
    {
        var area = new GroupArea(world);
        operations.Add(AwsXml.AutoScaling, "DescribeAutoScalingGroups", area.List);
        operations.Add(AwsXml.AutoScaling, "UpdateAutoScalingGroup", area.Update);
    }

    private object List(AwsRequest request)
    {
        request.Refuse(ValidationError, "AutoScalingGroupNames", "IncludeInstances", "MaxRecords");
        if (!int.TryParse(request.Text("NextToken") ?? "0", CultureInfo.InvariantCulture, out var offset))
            throw new AwsException("InvalidNextToken", "The token is not valid.");

        var filters = AwsRequest.Items(request.Body["Filters"]?["member"]);
        var remainingGroups = Groups.Where(group => filters.All(filter => Matches(group, filter!))).Skip(offset).ToList();
        return new
        {
            AutoScalingGroups = remainingGroups.Take(PageSize).Select(Describe).ToList(),
            NextToken = remainingGroups.Count > PageSize ? $"{offset + PageSize}" : null,
        };
    }

    private static bool Matches(GraphResource group, JsonNode filter)
    {
        if ($"{filter["Name"]}".Split(':', 2) is not ["tag", var key])
            throw AwsException.NotModelled($"The filter '{filter["Name"]}'", ValidationError);

        return AwsRequest.Items(filter["Values"]?["member"]).Any(value => $"{value}" == group.Tags().GetValueOrDefault(key));
    }

    private object Describe(GraphResource group)
    {
        var inventory = world.Get<Inventory>();
        var key = inventory.SiteOf(group.Stack).Key(group.GroupName);
        var instances = inventory.Instances.Where(instance => instance.Group == key && instance.State != InventoryInstance.Terminated);
        var distribution = new { OnDemandBaseCapacity = 0, OnDemandPercentageAboveBaseCapacity = group.OnDemandShare };
        return new
        {
            AutoScalingGroupName = group.AwsName,
            MixedInstancesPolicy = group.OnDemandShare is null ? null : new { InstancesDistribution = distribution },
            TargetGroupARNs = group.TargetGroups,
            Instances = instances.Select(each => new { InstanceId = each.Id, LifecycleState = each.Runs ? "InService" : "Pending" }),
            Tags = group.Tags().Select(tag => new { tag.Key, tag.Value }),
        };
    }

    private object Update(AwsRequest request)
    {
        var name = request.Required("AutoScalingGroupName", ValidationError);
        var group = Groups.FirstOrDefault(each => each.AwsName == name)
            ?? throw new AwsException(ValidationError, $"AutoScalingGroup name not found - {name}");
        var onDemandPercentage = OnDemandPercentageIn(request);

        var inputs = group.Inputs.DeepClone().AsObject();
        var policy = inputs["mixedInstancesPolicy"]
            ?? throw new AwsException(ValidationError, "A new mixed policy needs a launch template.");
        policy["instancesDistribution"] ??= new JsonObject();
        policy["instancesDistribution"]![GraphResource.OnDemandShareInput] = (double)onDemandPercentage;
        world.Get<Provider>().Put(group with { Inputs = inputs });

        // AWS's response to this call has no result element.
        return new XElement("UpdateAutoScalingGroupResponse");
    }

    private static int OnDemandPercentageIn(AwsRequest request)
    {
        string[] supportedFields = ["Action", "Version", "AutoScalingGroupName", "MixedInstancesPolicy"];
        var policy = request.Body["MixedInstancesPolicy"] as JsonObject;
        var distribution = policy?["InstancesDistribution"] as JsonObject;
        var hasOtherFields = request.Body.Any(field => !supportedFields.Contains(field.Key))
            || policy?.Count > 1
            || distribution?.Count > 1;
        if (hasOtherFields || distribution?[OnDemandShareField] is not { } value)
            throw AwsException.NotModelled($"Changing anything but {OnDemandShareField}", ValidationError);

        var isNumber = int.TryParse($"{value}", CultureInfo.InvariantCulture, out var onDemandPercentage);
        return isNumber && onDemandPercentage is >= 0 and <= 100
            ? onDemandPercentage
            : throw new AwsException(ValidationError, $"{OnDemandShareField} must be between 0 and 100");
    }
}
