using System.Diagnostics;
using System.Text.Json.Nodes;
using Quorum.Base.Clients.Aws;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Tests.Host;

/// <summary>State of every area over a new start, and after a kill -9.</summary>
public sealed class KeptStateTests
{
    private const string Ecs = "AmazonEC2ContainerServiceV20141113", Ssm = "AmazonSSM", Logs = "Logs_20140328",
        Ecr = "AmazonEC2ContainerRegistry_V20150921";

    private static readonly (string Target, string Body)[] Writes =
    [
        ($"{Ecs}.RegisterTaskDefinition", """{"family":"f","containerDefinitions":[{"name":"e","image":"r/e","memory":512}]}"""),
        ($"{Ecs}.CreateService", """{"cluster":"quorum-test","serviceName":"s","taskDefinition":"f","desiredCount":0}"""),
        ($"{Ssm}.PutParameter", """{"Name":"/a","Value":"1","Type":"String"}"""),
        ($"{Ssm}.PutParameter", """{"Name":"/a","Value":"2","Overwrite":true}"""),
        ($"{Ssm}.PutParameter", """{"Name":"/gone","Value":"3","Type":"String"}"""),
        ($"{Ssm}.DeleteParameter", """{"Name":"/gone"}"""),
        ($"{Logs}.CreateLogStream", """{"logGroupName":"/quorum/test","logStreamName":"s"}"""),
        ($"{Logs}.PutLogEvents", """{"logGroupName":"/quorum/test","logStreamName":"s","logEvents":[{"timestamp":1,"message":"one"}]}"""),
        ($"{Ecr}.CreateRepository", """{"repositoryName":"r/e"}"""),
    ];

    private static readonly (string Target, string Body, string Says)[] Reads =
    [
        ($"{Ecs}.DescribeTaskDefinition", """{"taskDefinition":"f:1"}""", "\"revision\":1"),
        ($"{Ecs}.DescribeServices", """{"cluster":"quorum-test","services":["s"]}""", "service/quorum-test/s"),
        ($"{Ecs}.ListContainerInstances", """{"cluster":"quorum-test"}""", "container-instance/quorum-test/"),
        ($"{Ssm}.GetParametersByPath", """{"Path":"/"}""", "\"Value\":\"2\""),
        ($"{Logs}.FilterLogEvents", """{"logGroupName":"/quorum/test"}""", "one"),
        ($"{Ecr}.DescribeRepositories", "{}", "r/e"),
    ];

    [Fact]
    public async Task State_OfEveryArea_IsTheSameAfterANewStart()
    {
        await using var cloud = await TestCloud.StartAsync();
        await Graphs.ApplyAsync(cloud, Graphs.WithSlots("es-a1"));
        foreach (var (target, body) in Writes)
        {
            var (status, answer) = await TestCloud.CallAsync(cloud.Http, target, body);
            Assert.True(status == 200, answer.ToJsonString());
        }
        // The scheduler ends the new service's deployment by itself, and notes when.
        const string ended = "\"rolloutState\":\"COMPLETED\"";
        await TestCloud.UntilAsync(
            async () => (await EverythingAsync(cloud)).Exists(answer => answer.Contains(ended, StringComparison.Ordinal)), ended);
        var before = await EverythingAsync(cloud);
        Assert.All(Reads.Zip(before), pair => Assert.Contains(pair.First.Says, pair.Second));
        Assert.DoesNotContain(before, answer => answer.Contains("/gone", StringComparison.Ordinal));
        await cloud.RestartAsync();
        Assert.Equal(before, await EverythingAsync(cloud));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Process_KilledWhileManyWrite_HasWhatItAnswered()
    {
        const int callers = 6, enough = 40;
        var folder = Directory.CreateTempSubdirectory("quorum-kept-").FullName;
        var answered = new List<string>();
        using (var process = await StartAsync(folder))
        {
            using var http = Client(folder);
            await Task.WhenAll(Enumerable.Range(0, callers).Select(caller => Task.Run(async () =>
            {
                try
                {
                    for (var i = 0; ; i++)
                    {
                        await TestCloud.CallAsync(
                            http, $"{Ssm}.PutParameter", $$"""{"Name":"/{{caller}}/{{i}}","Value":"x","Type":"String"}""");
                        lock (answered) answered.Add($"/{caller}/{i}");
                        // in the middle of what the other callers write
                        if (caller == 0 && i == enough) process.Kill();
                    }
                }
                catch (HttpRequestException)
                {
                    // killed
                }
            })));
            await process.WaitForExitAsync();
        }
        using var next = await StartAsync(folder);
        using (var http = Client(folder))
            foreach (var name in answered)
                Assert.Equal(200, (await TestCloud.CallAsync(http, $"{Ssm}.GetParameter", $$"""{"Name":"{{name}}"}""")).Status);
        next.Kill();
        await next.WaitForExitAsync();
        Directory.Delete(folder, recursive: true);
    }

    private static HttpClient Client(string folder)
    {
        var http = new LocalAccessKey(Path.Combine(folder, "credentials")).Client();
        http.BaseAddress = new Uri($"http://127.0.0.1:{File.ReadLines(Path.Combine(folder, "pid")).ElementAt(1)}/");
        return http;
    }

    private static async Task<Process> StartAsync(string folder)
    {
        string[] arguments = [typeof(World).Assembly.Location, "serve", "--folder", folder, "--port", "0", "--runtime", "simulated"];
        var process = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardOutput = true })!;
        Assert.StartsWith("listening", await process.StandardOutput.ReadLineAsync());
        return process;
    }

    private static async Task<List<string>> EverythingAsync(TestCloud cloud)
    {
        var all = new List<string>();
        foreach (var (target, body, _) in Reads)
        {
            var (_, answer) = await TestCloud.CallAsync(cloud.Http, target, body);
            // the scheduler looks at each service after a start, and may say so
            foreach (var service in answer["services"] as JsonArray ?? []) service!.AsObject().Remove("events");
            // an address is the port's of the moment
            all.Add(answer.ToJsonString().Replace($":{cloud.Host.Address.Port}/", ":PORT/", StringComparison.Ordinal));
        }
        return all;
    }
}
