using System.Net;
using System.Text.RegularExpressions;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Rollout;
using Quorum.Rollout.Driving;
using Quorum.Tests.Base.Cluster;
using Quorum.Tests.Hosting.Reports;

namespace Quorum.Tests.Base.Running;

public sealed class LostConnectionTests
{
    private const string NoCredentials =
        "AWS was not called: there are no AWS credentials. "
            + "The AWS SDK checked the environment, the AWS profile, web identity and the instance metadata.";

    private static readonly QuorumSettings Local = TaskDefinitionTests.Settings(CloudKind.Local) with { Profile = "local" };

    public static TheoryData<Exception> ConnectionErrors =>
        [
            new HttpRequestException("Connection refused (127.0.0.1:4599)"),
            new TransientPortException("ec2:DescribeInstances: Connection refused"),
            new AmazonClientException("no route"),
            new AmazonServiceException("try later") { StatusCode = HttpStatusCode.ServiceUnavailable },
        new AmazonServiceException("Rate exceeded") { StatusCode = HttpStatusCode.BadRequest, ErrorCode = "ThrottlingException" }];

    [Theory]
    [MemberData(nameof(ConnectionErrors))]
    public void NoResponse_OnTheEmbeddedAws_NamesItsLogAndTheCommandThatResumes(Exception error)
    {
        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local));
        Assert.Equal($"The connection was lost: {error.Message}", explained.Message);
        Assert.Contains(".nuke/temp/local/local/log.txt", explained.Remedy.ToString());
        Assert.StartsWith($"resume with {Advice.Rerun}", explained.Remedy.ToString(), StringComparison.Ordinal);
        Assert.Same(error, explained.InnerException);
    }

    [Theory]
    [InlineData(ElasticsearchException.TypeTooLarge, "exceeds a size limit")]
    [InlineData(ElasticsearchException.TypeNotInvalidated, "could not revoke")]
    [InlineData(ElasticsearchException.TypeThrottled, "AWS throttled")]
    public void Failure_OfAClusterThatIsUp_IsNotReportedAsAnOutage(string type, string expected)
    {
        var error = new ElasticsearchException("PUT /books", new("https://es-a1"), null, type, "the reason");

        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local));

        Assert.Contains(expected, explained.Message);
        Assert.DoesNotContain("Rollback", explained.Remedy.ToString());
    }

    [Fact]
    public void NoResponse_OnAnAccount_NamesNetworkAndCredentials()
    {
        var explained = Assert.IsType<StageException>(
            LostConnection.Explain(
                new TransientPortException("ecs:ListTasks: no answer in time"),
                Local with { Cloud = CloudKind.Aws, Profile = "prod" }));
        Assert.Contains("credentials", explained.Remedy.ToString());
        Assert.DoesNotMatch("embedded|temp/local", explained.Remedy.ToString());
    }

    public static TheoryData<Exception> AccessDeniedErrors =>
        [
            new RefusedPortException("ssm:PutParameter: AccessDeniedException: no"),
            new AmazonServiceException("no") { StatusCode = HttpStatusCode.Forbidden },
        ];

    [Theory]
    [MemberData(nameof(AccessDeniedErrors))]
    public void Refused_ShowsHowToFindTheMissingPermission(Exception error)
    {
        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local));
        Assert.Contains("AWS refused a call", explained.Message);
        Assert.Contains("./build.sh Verify", explained.Remedy.ToString());
    }

    [Fact]
    public void WrongPassword_NamesTheCommandThatCreatesNewOnes()
    {
        var error = new ElasticsearchException(
            "GET /", new Uri("https://es-a1:9200"), HttpStatusCode.Unauthorized, "security_exception", "unable to authenticate user");
        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local));
        Assert.StartsWith("set new passwords with ./build.sh RotateSecrets", explained.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Failed to resolve AWS credentials. The credential providers used …", null, NoCredentials)]
    [InlineData("Unable to get IAM security credentials from EC2 Instance Metadata Service.", null, NoCredentials)]
    [InlineData(
        "SSO Token has expired and can not be refreshed", null,
        "AWS was not called: there are no AWS credentials that can be used. The AWS SDK says: SSO Token has expired and can not be "
            + "refreshed.")]
    [InlineData("The security token included in the request is expired", "ExpiredTokenException", "The AWS credentials have expired.")]
    public async Task Credentials_MissingOrExpired_AreNotBlamedOnTheNetwork(string message, string? code, string expected)
    {
        Exception cause = code is null
            ? new NoCredentialsException(new AmazonClientException(message))
            : new AmazonServiceException(message) { ErrorCode = code };
        var error = await Assert.ThrowsAsync<StageException>(
            () => AwsFailures.Explain("Not read", "ssm:GetParameter", () => AwsFailures.Classify<int>("ssm", () => throw cause, default)));

        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local with { Cloud = CloudKind.Aws }));

        Assert.Equal(expected, explained.Message);
        Assert.StartsWith("log in", explained.Remedy.ToString(), StringComparison.Ordinal);
        Assert.Contains("aws configure export-credentials", explained.Remedy.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Session_ThatHasEnded_GetsTheLoginAndTheProfileOfTheGuide()
    {
        var guide = File.ReadAllText(Path.Combine(Features.Images.Repository.Root, "docs", "getting-started", "getting-to-aws.md"));
        var commands = Regex.Matches(guide, @"(?m)^ +(aws .+?)( +#.*)?\r?$").Select(line => line.Groups[1].Value).ToList();
        Invocation.Current = new("prod", ["Deploy"], []) { GetVariable = _ => null, Region = "eu-central-1" };

        var expired = new AmazonServiceException("expired") { ErrorCode = "ExpiredToken" };
        var remedy = $"{((StageException)LostConnection.Explain(expired, Local with { Cloud = CloudKind.Aws })).Remedy}";

        Assert.Equal(3, commands.Count);
        Assert.All(commands, command => Assert.Contains(command, remedy, StringComparison.Ordinal));
        Assert.DoesNotMatch("aws login(?! --profile quorum-login)", remedy);
        Assert.All([guide, remedy], text => Assert.Matches("(?s)CLI 2.32.0.*console access", text));
    }

    [Theory]
    [InlineData("a call", true, "run the job again")]
    [InlineData("a call", false, "log in")]
    [InlineData("a roll", true, "run the job again")]
    [InlineData("a roll", false, "log in")]
    [InlineData("the check of the account", true, "run the job again")]
    [InlineData("none for a call", true, "make the job assume its role")]
    [InlineData("none for the check of the account", true, "make the job assume its role")]
    [InlineData("none for the check of the account", false, "log in")]
    public void Credentials_ThatExpireOrAreMissing_GetAdviceThatFitsWhereTheBuildRuns(string where, bool isJob, string advice)
    {
        const string expired = "ExpiredTokenException: The security token included in the request is expired";
        var noCredentials = new NoCredentialsException(new AmazonClientException("Failed to resolve AWS credentials."));
        var halt = HaltReason.Refused($"ecs: {expired}");
        Exception error = where switch
        {
            "a call" => new AmazonServiceException("expired") { ErrorCode = "ExpiredToken" },
            "a roll" => new RollEndedException(
                new("halted", halt.Text, halt.WayOut, "", default, 0, [], [], [], [], [], [], SampleReport.Of().Roll!)),
            "the check of the account" => FailedCheck(expired),
            "none for a call" => noCredentials,
            _ => FailedCheck(noCredentials.Message),
        };
        Invocation.Current = new("prod", ["Deploy"], []) { GetVariable = _ => isJob ? "true" : null };

        var explained = Assert.IsType<StageException>(LostConnection.Explain(error, Local with { Cloud = CloudKind.Aws }));

        Assert.StartsWith(advice, explained.Remedy.ToString(), StringComparison.Ordinal);
        Assert.Equal(!isJob, explained.Remedy.ToString().Contains("aws sso login", StringComparison.Ordinal));
        if (error is StageException) Assert.Equal(error.Message, explained.Message);

        static StageException FailedCheck(string why) => Preflight.Run(
            new() { AccountId = "123456789012", Caller = new Quorum.Base.Running.Failed(why) },
            Preflight.BeforeTheFirstChange, []).Refusal!.ToException();
    }

    [Fact]
    public void AnythingElse_StaysAsItIs()
    {
        var defect = new InvalidOperationException("a defect");
        Assert.Same(defect, LostConnection.Explain(defect, Local));
        var known = new StageException("known", "a way");
        Assert.Same(known, LostConnection.Explain(known, Local));
    }

    [Fact]
    public void Permissions_AreNotBlamedForAnInvalidRequest()
    {
        var invalid = new RefusedPortException("too long", new AmazonServiceException { ErrorCode = "ValidationException" });

        Assert.DoesNotContain("permissions", AwsFailures.WayOut(invalid, "ssm:PutParameter"));
    }

    [Fact]
    public void Permissions_AreOnlyAdvisedWhenTheServiceRefused()
    {
        Assert.Contains("ssm:GetParameter", AwsFailures.WayOut(new RefusedPortException("AccessDeniedException"), "ssm:GetParameter"));
        Assert.DoesNotContain("ssm:GetParameter", AwsFailures.WayOut(new TransientPortException("Connection refused"), "ssm:GetParameter"));
    }
}
