using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>CloudWatch's metrics and alarms in AWS JSON: what slots put, and what people look at.</summary>
internal static class AlarmArea
{
    private const string Target = "GraniteServiceVersion20100801";

    public static void Map(World world, AwsOperations operations)
    {
        var store = new AlarmStore(world);
        world.Set(store);
        world.Set(new MetricStore());
        world.State.Add(store);
        operations.AddService(Target, "cloudwatch", r =>
        [
            new($"cloudwatch:{r.Operation}", Right.Any, new Dictionary<string, string>
            {
                ["cloudwatch:namespace"] = r.Text("Namespace") ?? "",
            }),
        ]);
        operations.Add(Target, "PutMetricData", MetricCalls.Put);
        operations.Add(Target, "GetMetricData", MetricCalls.Get);
        operations.Add(Target, "DescribeAlarms", r =>
        {
            r.Refuse(MetricCalls.Invalid, "AlarmNames", "ChildrenOfAlarmName", "ParentsOfAlarmName", "ActionPrefix", "NextToken");
            var (prefix, state) = (r.Text("AlarmNamePrefix") ?? "", r.Text("StateValue"));
            return new
            {
                MetricAlarms = store.All
                    .Where(each => each.Alarm.Name.StartsWith(prefix, StringComparison.Ordinal) && (state ?? each.State) == each.State)
                    .Select(each => new
                    {
                        AlarmName = each.Alarm.Name,
                        AlarmDescription = each.Alarm.Description,
                        StateValue = each.State,
                        StateReason = each.Reason,
                        each.Alarm.Threshold,
                        ComparisonOperator = each.Alarm.Comparison,
                        TreatMissingData = each.Alarm.Missing,
                    }),
            };
        });
    }
}
