using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>CloudWatch's metrics and alarms in AWS JSON: what slots put, and what people look at.</summary>
internal static class AlarmArea
{
    private const string Target = "GraniteServiceVersion20100801", Invalid = "InvalidParameterValueException";

    public static void Map(World world, AwsOperations operations)
    {
        var store = new AlarmStore(world);
        world.Set(store);
        world.State.Add(store);
        operations.AddService(Target, "cloudwatch", r =>
        [
            new($"cloudwatch:{r.Operation}", Right.Any, new Dictionary<string, string>
            {
                ["cloudwatch:namespace"] = r.Text("Namespace") ?? "",
            }),
        ]);
        operations.Add(Target, "PutMetricData", r =>
        {
            var space = r.Required("Namespace", Invalid);
            foreach (var metric in r.Items("MetricData"))
            {
                var dimensions = AwsRequest.Items(metric!["Dimensions"]).Select(each => ($"{each!["Name"]}", $"{each["Value"]}"));
                var value = (double?)metric["Value"] ?? throw AwsException.NotModelled("PutMetricData without Value", Invalid);
                store.Put(Alarm.MetricKey(space, $"{metric["MetricName"]}", dimensions), value);
            }
            return null;
        });
        operations.Add(Target, "DescribeAlarms", r =>
        {
            r.Refuse(Invalid, "AlarmNames", "ChildrenOfAlarmName", "ParentsOfAlarmName", "ActionPrefix", "NextToken");
            var (prefix, state) = (r.Text("AlarmNamePrefix") ?? "", r.Text("StateValue"));
            return new
            {
                MetricAlarms = store.All
                    .Where(each => each.Alarm.Name.StartsWith(prefix, StringComparison.Ordinal) && (state ?? each.State) == each.State)
                    .Select(each => new
                    {
                        AlarmName = each.Alarm.Name, AlarmDescription = each.Alarm.Description, StateValue = each.State,
                        StateReason = each.Reason,
                        each.Alarm.Threshold, ComparisonOperator = each.Alarm.Comparison, TreatMissingData = each.Alarm.Missing,
                    }),
            };
        });
    }
}
