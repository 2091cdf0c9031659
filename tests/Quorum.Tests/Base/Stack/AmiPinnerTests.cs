using System.Net;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Pinning;
using Quorum.Foundation;
using Quorum.Infra.Config;
using Quorum.Tests.Base.Clients.Docker;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Base.Stack;

public sealed class AmiPinnerTests : IDisposable
{
    private const string Old = "ami-11111111", New = "ami-0123456789abcdef0";
    private readonly TempFolder _folder = new();

    public AmiPinnerTests() => Directory.CreateDirectory(_folder["infra"]);

    [Theory]
    [InlineData("m6i.large", "/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id")]
    [InlineData("m7g.xlarge", "/aws/service/ecs/optimized-ami/amazon-linux-2023/arm64/recommended/image_id")]
    public async Task Pin_AnInstanceType_AsksForTheImageOfItsArchitecture(string type, string parameter)
    {
        using var ssm = new Ssm();
        await PinAsync(ssm, (Settings() with { InstanceType = type }).WithInfraOptions("bastion=false"));
        Assert.Equal([parameter], ssm.Asked);
    }

    [Fact]
    public async Task Pin_BastionOfAnotherArchitecture_GetsItsOwnAmi()
    {
        using var ssm = new Ssm();
        var settings = (Settings() with { InstanceType = "m7g.large" }).WithInfraOptions("bastion=true");
        AmiLock.Write(_folder.Path, "staging", new("eu-central-1", "arm64", New, "2026-01-01"));

        var outcome = await PinAsync(ssm, settings);

        Assert.StartsWith($"wrote {New} for the bastion", outcome.Summary);
        Assert.Equal([EcsAmi.Parameter(arm: true), EcsAmi.Parameter(arm: false)], ssm.Asked);
        Assert.Equal(New, AmiLock.Pinned(settings).BastionAmiId);
        Assert.Equal("", AmiLock.Pinned(settings.WithInfraOptions("bastionInstanceType=t4g.micro")).BastionAmiId);
        Assert.Equal(StageResult.Unchanged, (await PinAsync(ssm, settings)).Result);
    }

    [Theory]
    [InlineData(Old, true, "", StageResult.Changed, $"wrote {New} instead of {Old} into infra/ami.lock.json; commit it")]
    [InlineData(New, true, "", StageResult.Unchanged, $"the recommended AMI {New} is already pinned")]
    [InlineData(Old, false, "", StageResult.Planned, $"would write {New} instead of {Old} into infra/ami.lock.json")]
    [InlineData(New, true, $"amiId={Old}", StageResult.Unchanged,
        $"the recommended AMI {New} is already pinned; InfraOptions sets \"amiId\": \"{Old}\", which is used instead")]
    internal async Task Pin_AfterAnEarlierOne_ReplacesThatProfilesEntryOnly(
        string before, bool write, string options, StageResult result, string summary)
    {
        using var ssm = new Ssm();
        foreach (var profile in (string[])["prod", "staging"])
            AmiLock.Write(_folder.Path, profile, new("eu-central-1", "x86_64", before, "2026-01-01"));

        var outcome = await PinAsync(ssm, Settings().WithInfraOptions(options), write);

        Assert.Equal((result, summary), (outcome.Result, outcome.Summary));
        Assert.Equal(write ? New : before, AmiLock.AmiFor(Settings()));
        Assert.Equal(before, AmiLock.AmiFor(Settings() with { Profile = "prod" }));
    }

    [Fact]
    public void Infrastructure_WithAPin_StartsSlotsFromIt()
    {
        AmiLock.Write(_folder.Path, "staging", new("eu-central-1", "x86_64", New, "2026-01-01"));

        Assert.Equal(New, AmiLock.Pinned(Settings()).AmiId);
        // An AMI id is valid in one region, for one architecture.
        Assert.Equal("", AmiLock.Pinned(Settings() with { Region = "eu-west-1" }).AmiId);
        Assert.Equal("", AmiLock.Pinned(Settings() with { InstanceType = "m7g.large" }).AmiId);
        Assert.Equal(Old, AmiLock.Pinned(Settings().WithInfraOptions($"amiId={Old}")).AmiId);
    }

    [Fact]
    public async Task Pin_NoSuchParameter_NamesItAndTheRegion()
    {
        var error = await FailsAsync(
            new ParameterNotFoundException("none") { ErrorCode = "ParameterNotFound", StatusCode = HttpStatusCode.BadRequest });
        Assert.Equal($"There is no parameter {EcsAmi.Parameter(arm: false)} in eu-central-1.", error.Message);
        Assert.Contains("DeployRegion", error.Remedy.ToString());
    }

    [Fact]
    public async Task Pin_NotPermitted_NamesTheRightAndWhereItComesFrom()
    {
        var error = await FailsAsync(
            new AmazonSimpleSystemsManagementException("User is not authorized")
            {
                ErrorCode = "AccessDeniedException",
                StatusCode = HttpStatusCode.BadRequest,
            });
        Assert.Contains("AccessDeniedException: User is not authorized", error.Message);
        Assert.Contains(
            "ssm:GetParameter on arn:aws:ssm:eu-central-1::parameter/aws/service/ecs/optimized-ami/amazon-linux-2023/recommended/image_id",
            error.Remedy.ToString());
    }

    [Fact]
    public async Task Pin_ThrottledOrNobodyThere_IsLeftToWhatSaysSoForEveryStage()
    {
        using var ssm = new Ssm
        {
            Failure = new AmazonSimpleSystemsManagementException("Rate exceeded")
            {
                ErrorCode = "ThrottlingException",
                StatusCode = HttpStatusCode.BadRequest,
            },
        };
        var error = await Assert.ThrowsAsync<AmazonSimpleSystemsManagementException>(() => PinAsync(ssm, Settings()));
        Assert.Contains("The connection was lost", LostConnection.Explain(error, Settings()).Message);
    }

    [Theory]
    [InlineData("")]
    [InlineData("ami-xyz")]
    [InlineData("ami-0123456789abcdef0\";x=\"")]
    public async Task Pin_AValueThatIsNoAmi_IsRefused(string value)
    {
        using var ssm = new Ssm { Value = value };

        Assert.Contains("not an AMI id", (await Assert.ThrowsAsync<StageException>(() => PinAsync(ssm, Settings()))).Message);
        Assert.False(System.IO.File.Exists(_folder[AmiLock.FileName]));
    }

    [Theory]
    [InlineData("{ \"staging\": ")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("""{ "staging": null }""")]
    [InlineData("""{ "staging": { "ami": "newest" } }""")]
    public async Task Pin_ADamagedFile_IsReportedBeforeAwsIsAsked(string text)
    {
        _folder.Write(AmiLock.FileName, text);
        using var ssm = new Ssm();

        var error = await Assert.ThrowsAsync<StageException>(() => PinAsync(ssm, Settings()));

        Assert.Contains("infra/ami.lock.json cannot be used", error.Message);
        Assert.Contains("git checkout -- infra/ami.lock.json", error.Remedy.ToString());
        Assert.Equal(text, Text());
        Assert.Empty(ssm.Asked);
    }

    [Fact]
    public async Task Pin_TheFileCannotBeWritten_SaysSo()
    {
        Directory.CreateDirectory(_folder[AmiLock.FileName + ".new"]);
        using var ssm = new Ssm();

        Assert.Contains("cannot be written", (await Assert.ThrowsAsync<StageException>(() => PinAsync(ssm, Settings()))).Message);
    }

    public void Dispose() => _folder.Dispose();

    private async Task<StageException> FailsAsync(Exception failure)
    {
        using var ssm = new Ssm { Failure = failure };
        return await Assert.ThrowsAsync<StageException>(() => PinAsync(ssm, Settings()));
    }

    private static Task<StageOutcome> PinAsync(Ssm ssm, QuorumSettings settings, bool write = true) =>
        new AmiPinner(ssm, new ManualClock()).RunAsync(settings, TestContext.Current.CancellationToken, write);

    private QuorumSettings Settings() => EngineFinderTests.Settings(_folder.Path, CloudKind.Aws) with
    {
        Profile = "staging",
        Region = "eu-central-1",
        AccountId = "123456789012",
    };

    private string Text() => System.IO.File.ReadAllText(_folder[AmiLock.FileName]);

    private sealed class Ssm()
        : AmazonSimpleSystemsManagementClient(
            new BasicAWSCredentials("id", "key"),
            new AmazonSimpleSystemsManagementConfig { ServiceURL = "http://127.0.0.1:1", MaxErrorRetry = 0 })
    {
        public List<string> Asked { get; } = [];

        public Exception? Failure { get; init; }

        public string Value { get; init; } = New;

        public override Task<GetParameterResponse> GetParameterAsync(
            GetParameterRequest request, CancellationToken cancellationToken = default)
        {
            Asked.Add(request.Name);
            if (Failure is not null) return Task.FromException<GetParameterResponse>(Failure);
            return Task.FromResult(new GetParameterResponse { Parameter = new Parameter { Name = request.Name, Value = Value } });
        }
    }
}
