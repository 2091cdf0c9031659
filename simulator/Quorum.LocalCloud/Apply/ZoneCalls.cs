using System.Xml.Linq;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles the Route 53 calls for private hosted zones and the slots' DNS records.</summary>
internal sealed class ZoneCalls(World world)
{
    private const string ChangeOperation = "ChangeResourceRecordSets";

    private static readonly XNamespace ApiNamespace = "https://route53.amazonaws.com/doc/2013-04-01/";

    private Graph Account => world.Get<ResourceStore>().Graph;

    private Inventory Inventory => world.Get<Inventory>();

    public void Map(AwsOperations operations)
    {
        operations.AddService(RestCall.Route53, "route53", call =>
            [new(
                $"route53:{call.Operation}",
                call.Operation == ChangeOperation ? $"arn:aws:route53:::hostedzone/{ZoneIdIn(call)}" : Right.Any)]);
        operations.Add(RestCall.Route53, "ListHostedZonesByVPC", ListZones);
        operations.Add(RestCall.Route53, "GetHostedZone", GetHostedZone);
        operations.Add(RestCall.Route53, "ListResourceRecordSets", ListRecords);
        operations.Add(RestCall.Route53, ChangeOperation, UpsertSlotRecords);
    }

    private static string ZoneIdIn(AwsRequest call) => call.Required(RestCall.Path).Split('/')[2];

    private XElement UpsertSlotRecords(AwsRequest call)
    {
        var zone = ZoneOf(call);
        var site = Inventory.SiteOf(zone.Stack);
        var changes = XElement.Parse(call.Required(RestCall.BodyField))
            .Elements(ApiNamespace + "ChangeBatch")
            .Elements(ApiNamespace + "Changes")
            .Elements();
        if (!changes.Any()) throw new AwsException("InvalidInput", "The request has no change.");

        var instanceIds = changes.Select(InstanceOf).ToList();
        site.UnnamedInstances?.RemoveAll(instanceIds.Contains);
        Inventory.MarkChanged();
        return new($"{ChangeOperation}Response", new XElement("ChangeInfo", new XElement("Status", "PENDING")));

        string InstanceOf(XElement change)
        {
            string[] fields = ["Action", "Name", "Type", "Value"];
            var requestText = string.Join(
                ' ', fields.SelectMany(field => change.Descendants(ApiNamespace + field)).Select(field => field.Value));
            return Inventory.SlotsOf(site).FirstOrDefault(each => requestText == $"UPSERT {each.Slot}.{zone.AwsName} A {each.Address}")?.Id
                ?? throw AwsException.NotModelled("Writing anything but a slot's name with its instance's address");
        }
    }

    private GraphResource ZoneOf(AwsRequest call) => Account.ById(ResourceTypes.HostedZone, ZoneIdIn(call))
        ?? throw new AwsException("NoSuchHostedZone", "No hosted zone has this id.", 404);

    private XElement GetHostedZone(AwsRequest call)
    {
        var zone = ZoneOf(call);
        var ids = AwsRequest.Items(zone.Inputs["vpcs"]).Select(vpc => new XElement("VPCId", $"{vpc!["vpcId"]}"));
        return new(
            "GetHostedZoneResponse",
            new XElement("HostedZone", new XElement("Config", new XElement("Comment", zone.Text("comment")))),
            new XElement("VPCs", ids.Select(id => new XElement("VPC", id))));
    }

    private XElement ListRecords(AwsRequest call)
    {
        var zone = ZoneOf(call);
        var stack = Account.StackContaining(zone);
        var declaredRecords = stack.OfType("aws:route53/record:Record").Where(record => record.Text("zoneId") == zone.Id);

        // In the simulator, the hosted zones of different stacks have the same ID, so list the slot records of all matching zones.
        var slotHostNames = from each in Account.OfType(ResourceTypes.HostedZone)
                            where each.Id == zone.Id
                            from instance in Inventory.SlotsWithDns(Inventory.SiteOf(each.Stack))
                            select $"{instance.Slot}.{each.AwsName}";
        var names = declaredRecords.Select(record => record.AwsName).Concat(slotHostNames);
        var records = names.Select(name => new XElement("ResourceRecordSet", new XElement("Name", $"{name}.")));
        return new("ListResourceRecordSetsResponse", new XElement("ResourceRecordSets", records));
    }

    private XElement ListZones(AwsRequest call)
    {
        var zones =
            from zone in Account.OfType(ResourceTypes.HostedZone)
            where AwsRequest.Items(zone.Inputs["vpcs"]).Any(vpc => $"{vpc!["vpcId"]}" == call.Required("vpcid", "InvalidInput"))
            select new XElement("HostedZoneSummary", new XElement("HostedZoneId", zone.Id), new XElement("Name", $"{zone.AwsName}."));
        return new("ListHostedZonesByVPCResponse", new XElement("HostedZoneSummaries", zones));
    }
}
