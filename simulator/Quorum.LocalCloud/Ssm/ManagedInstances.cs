using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ssm;

/// <summary>The instances whose SSM agent is connected. Each runs commands with the rights of its own role.</summary>
internal static class ManagedInstances
{
    private const int MaxResults = 50, MaxValues = 100;
    private static readonly TimeSpan AgentConnects = TimeSpan.FromMilliseconds(500);
    private static readonly Dictionary<string, string> NoContext = [];

    public static InventoryInstance? Find(World world, string id) => All(world).FirstOrDefault(instance => instance.Id == id);

    // As ECS does it here: who has no role at all may connect.
    private static IEnumerable<InventoryInstance> All(World world) => world.Get<Inventory>().Instances.Where(instance =>
        instance.Runs && world.UtcNow - instance.LaunchedAt >= AgentConnects
        && world.Get<RoleStore>().OfProfile(instance.Profile)?.May("ssm:UpdateInstanceInformation", Right.Any, NoContext)
            is null or Ruling.Allowed);

    public static object Describe(World world, AwsRequest request)
    {
        request.Refuse("InvalidInstanceInformationFilterValue", "InstanceInformationFilterList");
        var found = All(world);
        foreach (var filter in request.Items("Filters"))
        {
            if ($"{filter!["Key"]}" is var key and not "InstanceIds")
                throw AwsException.NotModelled($"The filter {key}", "InvalidInstanceInformationFilterValue");
            var ids = AwsRequest.Items(filter["Values"]).Select(value => $"{value}").ToList();
            if (ids.Count is 0 or > MaxValues)
                throw new AwsException("ValidationException", $"A filter must have 1 to {MaxValues} values.");
            found = found.Where(i => ids.Contains(i.Id));
        }
        var (page, next) = request.Page(found.ToList(), PageForm.Ssm, MaxResults);
        return new
        {
            InstanceInformationList = page.Select(i => new
            {
                InstanceId = i.Id, PingStatus = "Online", LastPingDateTime = world.UtcNow, AgentVersion = "3.3.2299.0",
                PlatformType = "Linux", ResourceType = "EC2Instance", IPAddress = i.Address,
            }),
            NextToken = next,
        };
    }
}
