using Quorum.LocalCloud.Tests.Ecs;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.Clients;

/// <summary>Clients that other people wrote. One that is not on this machine is named as skipped.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class RealClientTests
{
    [Fact]
    public async Task AwsCli_ReadsAsOnAws()
    {
        Tool.Needs("aws", "--version");
        await using var cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(cloud, Graphs.WithSlots("es-a1"));
        async Task<string> AwsAsync(bool works, params string[] arguments)
        {
            var (code, output) = await Tool.RunAsync(cloud, "aws", [.. arguments, "--output", "text"]);
            Assert.True(code == 0 == works, output);
            return output.Trim();
        }
        Assert.Equal("000000000000", await AwsAsync(true, "sts", "get-caller-identity", "--query", "Account"));
        await AwsAsync(true, "ssm", "put-parameter", "--name", "/q/x", "--value", "v", "--type", "SecureString");
        Assert.Contains("alias/aws/ssm", await AwsAsync(true, "ssm", "describe-parameters"));
        Assert.Contains("m6i.large", await AwsAsync(true, "ec2", "describe-instances", "--filters", "Name=tag:quorum:slot,Values=es-a1"));
        Assert.Contains("not modelled by the embedded AWS", await AwsAsync(false, "ecs", "describe-capacity-providers"));
    }

    [Fact]
    public async Task Boto3_WaitersAndTypedErrors_Work()
    {
        Tool.Needs("python3", "-c", "import boto3");
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        const string script = """
            import boto3, sys
            ecs = boto3.client('ecs'); ssm = boto3.client('ssm'); logs = boto3.client('logs'); cluster = sys.argv[1]
            container = {'name': 'e', 'image': 'r/e', 'memory': 512}
            td = ecs.register_task_definition(family='f', networkMode='host', containerDefinitions=[container])['taskDefinition']
            assert td['registeredAt'].year >= 2020
            ecs.create_service(cluster=cluster, serviceName='s', taskDefinition='f', desiredCount=1)
            quick = {'Delay': 1, 'MaxAttempts': 60}
            ecs.get_waiter('services_stable').wait(cluster=cluster, services=['s'], WaiterConfig=quick)
            tasks = ecs.list_tasks(cluster=cluster, serviceName='s')['taskArns']
            ecs.get_waiter('tasks_running').wait(cluster=cluster, tasks=tasks, WaiterConfig=quick)
            ecs.update_service(cluster=cluster, service='s', desiredCount=0)
            ecs.get_waiter('tasks_stopped').wait(cluster=cluster, tasks=tasks, WaiterConfig=quick)
            t = ecs.describe_tasks(cluster=cluster, tasks=tasks)['tasks'][0]
            assert (t['stopCode'], t['containers'][0]['exitCode']) == ('ServiceSchedulerInitiated', 143), t
            try:
                ecs.describe_services(cluster='none', services=['x']); assert False
            except ecs.exceptions.ClusterNotFoundException: pass
            try:
                ssm.get_parameter(Name='/none'); assert False
            except ssm.exceptions.ParameterNotFound: pass
            logs.create_log_stream(logGroupName='/quorum/test', logStreamName='s')
            events = [{'timestamp': 1000 + i, 'message': 'line %d' % i} for i in range(3)]
            logs.put_log_events(logGroupName='/quorum/test', logStreamName='s', logEvents=events)
            found = logs.filter_log_events(logGroupName='/quorum/test', filterPattern='line 1')['events']
            assert [e['message'] for e in found] == ['line 1'], found
            print('all good')
            """;
        var (code, output) = await Tool.RunAsync(ecs.Cloud, "python3", "-c", script, Graphs.Cluster);
        Assert.True(code == 0 && output.Contains("all good", StringComparison.Ordinal), output);
    }
}
