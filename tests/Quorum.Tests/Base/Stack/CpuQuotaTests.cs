using System.Net;
using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.Runtime;
using Quorum.ApiModels;
using Quorum.Base.Stack.Company;
using Quorum.Infra;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Stack;

public sealed class CpuQuotaTests
{
    private static readonly InfraConfig Staging = InfraConfig.Defaults with
    {
        Region = "eu-central-1",
        SlotsPerZone = 1,
        InstanceType = "m6i.large",
    };

    private readonly List<AmazonWebServiceRequest> _ec2Requests = [];
    private (string Service, string Target, string? ContentType, JsonNode Body) _quotaRequest;

    [Theory]
    [InlineData("t2.xlarge", null, "default", true)]
    [InlineData("im4gn.xlarge", null, "dedicated", true)]
    [InlineData("m5.xlarge", "spot", "default", false)]
    [InlineData("m5.xlarge", null, "host", false)]
    [InlineData("g5.xlarge", null, "default", false)]
    [InlineData("inf1.xlarge", null, "default", false)]
    public async Task Instance_OfSomebodyElse_CountsOnlyIfItSharesTheQuota(string type, string? lifecycle, string tenancy, bool counts)
    {
        var instance = new Instance
        {
            InstanceType = type,
            InstanceLifecycle = lifecycle is null ? null : new(lifecycle),
            Placement = new() { Tenancy = tenancy },
            CpuOptions = new() { CoreCount = 2, ThreadsPerCore = 2 },
        };

        var problems = await CheckAsync(Staging, quota: 11, instance);

        Assert.Equal(counts ? ["--desired-value 12"] : [], problems.Select(problem => problem.Fix[problem.Fix.IndexOf("--desired")..]));
    }

    [Fact]
    public async Task Cluster_WithoutABastion_NeedsOnlyItsSlots() => Assert.Empty(await CheckAsync(Staging with { Bastion = false }, 6));

    [Fact]
    public async Task Requests_FitTheApiModels()
    {
        await CheckAsync(Staging, quota: 8);

        var model = ApiModel.Of("service-quotas");
        Assert.Equal(model.Metadata("endpointPrefix"), _quotaRequest.Service);
        Assert.Equal($"{model.Metadata("targetPrefix")}.GetServiceQuota", _quotaRequest.Target);
        Assert.Equal($"application/x-amz-json-{model.Metadata("jsonVersion")}", _quotaRequest.ContentType);
        Assert.Empty(model.Problems("GetServiceQuota", _quotaRequest.Body));
        Assert.Empty(ApiModel.Of("ec2").Problems(Assert.Single(_ec2Requests)));
    }

    private Task<List<AccountProblem>> CheckAsync(InfraConfig config, int quota, params Instance[] running)
    {
        var ec2 = Scripted.Client<IAmazonEC2>(request =>
        {
            _ec2Requests.Add((AmazonWebServiceRequest)request);
            return new DescribeInstancesResponse { Reservations = [new() { Instances = [.. running] }] };
        });
        return new CpuQuota(config, ec2, CreateClient).CheckAsync(default);

        HttpClient CreateClient(string service) => new(new StubHandler(async (request, cancellation) =>
        {
            var body = JsonNode.Parse(await request.Content!.ReadAsStringAsync(cancellation))!;
            var target = request.Headers.GetValues("X-Amz-Target").Single();
            _quotaRequest = (service, target, request.Content.Headers.ContentType?.MediaType, body);
            return new(HttpStatusCode.OK) { Content = new StringContent($$"""{ "Quota": { "Value": {{quota}}.0 } }""") };
        }))
        {
            BaseAddress = new("http://127.0.0.1/"),
        };
    }
}
