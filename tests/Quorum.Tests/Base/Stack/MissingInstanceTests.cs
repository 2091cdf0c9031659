using System.Net;
using System.Text.Json.Nodes;
using System.Web;
using System.Xml.Linq;
using CsCheck;
using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;

namespace Quorum.Tests.Base.Stack;

public sealed class MissingInstanceTests
{
    private const string Operation = "DescribeScalingActivities", Group = "q-es-a1";

    [Fact]
    public async Task Request_ComparedWithAwssModel_Fits()
    {
        var model = ApiModel.Of("autoscaling");
        var aws = new AutoScaling(HttpStatusCode.OK, Response());

        await aws.ReadAsync();

        var fields = HttpUtility.ParseQueryString(aws.LastRequest);
        Assert.Equal((Operation, model.Metadata("apiVersion")), (fields["Action"], fields["Version"]));
        Assert.Equal(ScalingActivities.Service, model.Metadata("endpointPrefix"));
        var members = new JsonObject();
        foreach (var name in fields.AllKeys.OfType<string>().Except(["Action", "Version"]))
            members[name] = int.TryParse(fields[name], out var number) ? number : fields[name];
        Assert.Equal(Group, (string?)members["AutoScalingGroupName"]);
        Assert.Empty(model.Problems(Operation, members));
    }

    [Fact]
    public async Task Response_OfAwssOwnExample_IsRead()
    {
        var example = ApiModel.Example("autoscaling", Operation)["output"]!["Activities"]![0]!.AsObject();
        var aws = new AutoScaling(HttpStatusCode.OK, Response([.. example.Select(member => (member.Key, $"{member.Value}"))]));

        var missing = await aws.ReadAsync();

        Assert.Equal(new ScalingActivity("Successful", $"{example["Description"]}"), missing.Activity);
    }

    [Theory]
    [InlineData("You have requested more vCPU capacity than your current vCPU limit of 5 allows", "L-1216C47A")]
    [InlineData("The specified instance type is not eligible for Free Tier", "paid plan")]
    [InlineData("We currently do not have sufficient m6i.large capacity", "run again")]
    public async Task Launch_ThatEc2Refused_IsReportedOnceWithItsNextStep(string reason, string firstStep)
    {
        var aws = new AutoScaling(HttpStatusCode.OK, Response(("StatusCode", "Failed"), ("StatusMessage", $"{reason}.")));
        var missing = await aws.ReadAsync();
        MissingInstance[] both = [missing, missing with { Name = "es-b1" }];

        Assert.Equal(
            [$"es-a1, es-b1 have no instance: the last scaling activity reports Failed: {reason}"], MissingInstance.Describe(both));
        Assert.Contains(firstStep, MissingInstance.NextStepsOf(both, "run again").Split('\n')[0]);
    }

    [Theory]
    [InlineData(403, "<ErrorResponse><Error><Code>AccessDenied</Code><Message>no</Message></Error></ErrorResponse>", "AccessDenied")]
    [InlineData(407, "<html><body>Log in to the proxy</body></html>", "no response")]
    [InlineData(200, "", "no response")]
    public async Task Activity_ThatCannotBeRead_IsNoFailureOfItsOwn(int status, string answer, string cause)
    {
        var aws = new AutoScaling((HttpStatusCode)status, answer);

        var missing = await aws.ReadAsync();

        Assert.Contains($"could not be read ({cause})", missing.Why);
        Assert.EndsWith($"--auto-scaling-group-name {Group}", missing.Why);
    }

    [Fact]
    public async Task Response_WithAPieceCutOut_IsNoFailureOfItsOwn()
    {
        var validXml = Response(("StatusCode", "Failed"), ("StatusMessage", "a\nb"));
        var cuts = Gen.Select(Gen.Int[0, validXml.Length], Gen.Int[0, validXml.Length]);

        await cuts.Seeded().SampleAsync(
            async (from, to) =>
            {
                var aws = new AutoScaling(HttpStatusCode.OK, validXml[..from] + validXml[to..]);
                Assert.Matches("^the .+$", (await aws.ReadAsync()).Why);
            },
            iter: 300, threads: 1);
    }

    private static string Response(params (string Name, string Value)[] activity)
    {
        XNamespace xmlns = "http://autoscaling.amazonaws.com/doc/2011-01-01/";
        var member = new XElement(xmlns + "member", activity.Select(each => new XElement(xmlns + each.Name, each.Value)));
        var result = new XElement(xmlns + $"{Operation}Result", new XElement(xmlns + "Activities", member));
        return $"{new XElement(xmlns + $"{Operation}Response", result)}";
    }

    private sealed class AutoScaling(HttpStatusCode status, string answer)
    {
        public string LastRequest { get; private set; } = "";

        public async Task<MissingInstance> ReadAsync()
        {
            using var http = new HttpClient(new StubHandler(RespondAsync)) { BaseAddress = new("http://127.0.0.1:1") };
            return await MissingInstance.ReadAsync(http, "es-a1", Group, default);
        }

        private async Task<HttpResponseMessage> RespondAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            LastRequest = await request.Content!.ReadAsStringAsync(cancellationToken);
            return new(status) { Content = new StringContent(answer) };
        }
    }
}
