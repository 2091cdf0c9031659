using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.CloudWatch;

/// <summary>Handles the CloudWatch calls for metrics and alarms, using the AWS JSON protocol.</summary>
internal static class AlarmArea
{
    private const string TargetPrefix = "GraniteServiceVersion20100801";
    private const int MaxRecords = 100, UsualRecords = 50;

    private static readonly PageForm Paging = new("MaxRecords", "NextToken", MetricCalls.InvalidValueError, "InvalidNextToken");

    public static void Map(World world, AwsOperations operations)
    {
        var store = new AlarmStore(world);
        world.Set(store);
        world.Set(new MetricStore());
        world.State.Add(store);
        operations.AddService(TargetPrefix, "cloudwatch", r =>
        [
            new($"cloudwatch:{r.Operation}", ResourceOf(r), new Dictionary<string, string>
            {
                ["cloudwatch:namespace"] = r.Text("Namespace") ?? "",
            }),
        ]);
        operations.Add(TargetPrefix, "PutMetricData", MetricCalls.Put);
        operations.Add(TargetPrefix, "GetMetricData", MetricCalls.Get);
        operations.Add(TargetPrefix, "SetAlarmState", r => SetState(store, r));
        operations.Add(TargetPrefix, "DescribeAlarmHistory", r => DescribeHistory(store, r));
        operations.Add(TargetPrefix, "DescribeAlarms", r => Describe(store, r));
        operations.Add(TargetPrefix, "ListTagsForResource", r => ListTags(store, r));
    }

    private static string ResourceOf(AwsRequest call) => call.Operation switch
    {
        "SetAlarmState" or "DescribeAlarmHistory" => AlarmHistory.Arn(call.Region, call.Text("AlarmName")),
        "ListTagsForResource" => call.Text("ResourceARN") ?? Right.Any,
        _ => Right.Any,
    };

    private static object Describe(AlarmStore store, AwsRequest call)
    {
        call.Refuse(MetricCalls.InvalidValueError, "ChildrenOfAlarmName", "ParentsOfAlarmName", "ActionPrefix");
        var (names, prefix, state) = (call.Texts("AlarmNames"), call.Text("AlarmNamePrefix") ?? "", call.Text("StateValue"));
        if (names.Count > MaxRecords) throw new AwsException("ValidationException", $"AlarmNames can have at most {MaxRecords} members");
        if (names.Count > 0 && prefix != "") throw new AwsException("ValidationException", "AlarmNames excludes AlarmNamePrefix");

        var matches = store.All
            .Where(each => names.Count == 0 || names.Contains(each.Alarm.Name))
            .Where(each => each.Alarm.Name.StartsWith(prefix, StringComparison.Ordinal) && (state ?? each.State) == each.State);
        var (page, next) = call.Page([.. matches], Paging, MaxRecords, UsualRecords);
        return new
        {
            MetricAlarms = page.Select(each => new
            {
                AlarmName = each.Alarm.Name,
                AlarmArn = AlarmHistory.Arn(call.Region, each.Alarm.Name),
                AlarmDescription = each.Alarm.Description,
                StateValue = each.State,
                StateReason = each.Reason,
                ActionsEnabled = true,
                each.Alarm.AlarmActions,
                each.Alarm.Threshold,
                ComparisonOperator = each.Alarm.Comparison,
                TreatMissingData = each.Alarm.Missing,
            }),
            NextToken = next,
        };
    }

    private static object ListTags(AlarmStore store, AwsRequest call)
    {
        var arn = call.Required("ResourceARN");
        var alarm = store.All.Select(each => each.Alarm).FirstOrDefault(each => AlarmHistory.Arn(call.Region, each.Name) == arn)
            ?? throw new AwsException("ResourceNotFoundException", $"The resource {arn} does not exist", status: 404);
        var tags = call.World.Get<IAppliedTags>().OfAlarm(alarm.Name);
        return new { Tags = tags.Select(tag => new { tag.Key, tag.Value }) };
    }

    private static object? SetState(AlarmStore store, AwsRequest call)
    {
        var name = call.Required("AlarmName");
        var state = call.Required("StateValue");
        if (state is not ("OK" or "ALARM" or "INSUFFICIENT_DATA"))
            throw new AwsException("ValidationException", "StateValue must be OK, ALARM or INSUFFICIENT_DATA");

        var alarm = store.All.Select(each => each.Alarm).FirstOrDefault(each => each.Name == name)
            ?? throw new AwsException("ResourceNotFound", $"The alarm {name} does not exist", status: 404);
        store.Set(alarm, state, call.Required("StateReason"));
        return null;
    }

    private static object DescribeHistory(AlarmStore store, AwsRequest call)
    {
        call.Refuse(MetricCalls.InvalidValueError, "AlarmTypes", "HistoryItemType", "StartDate", "EndDate");
        var name = call.Text("AlarmName") ?? throw AwsException.NotModelled("DescribeAlarmHistory without AlarmName");
        var items = store.History.Of(name);
        if (call.Text("ScanBy") != "TimestampAscending") items.Reverse();

        var (page, next) = call.Page(items, Paging, MaxRecords);
        return new { AlarmHistoryItems = page, NextToken = next };
    }
}
