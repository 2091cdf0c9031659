using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.EC2;
using Amazon.EC2.Model;
using Amazon.Runtime;
using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Company;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Infra.Export;
using Quorum.Tests.Base.Clients.Access;

namespace Quorum.Tests.Base.Stack;

public sealed class AccountCompatibilityTests
{
    private const string Account = "000000000000", Key = $"arn:aws:kms:us-east-1:{Account}:key/company";
    private const string AutoScalingRole =
        $"arn:aws:iam::{Account}:role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling";
    private const string NetworkOptions = "vpcId=vpc-0aaaaaaa;subnetIds=subnet-0aaaaaa1,subnet-0aaaaaa2,subnet-0aaaaaa3";
    private const string AllOptions = $"{NetworkOptions};kmsKey={Key};amiId=ami-0c0ffee0";

    private readonly Vpc _vpc = new() { VpcId = "vpc-0aaaaaaa", OwnerId = Account, CidrBlock = "10.7.0.0/16", DhcpOptionsId = "dopt-1" };
    private readonly List<Image> _images = [];
    private string _dnsServers = "AmazonProvidedDNS", _defaultKey = "alias/aws/ebs", _grantee = "nobody";
    private string? _policy = PolicyFor($"arn:aws:iam::{Account}:root");

    [Theory]
    [InlineData("AmazonProvidedDNS", false)]
    [InlineData("10.7.0.2, 169.254.169.253", false)]
    [InlineData("10.1.1.1,AmazonProvidedDNS", true)]
    public async Task Vpc_WithDnsServersOfItsOwn_IsRefusedUntilTheyAreConfirmedToForward(string servers, bool isRefused)
    {
        _dnsServers = servers;

        Assert.Matches(isRefused ? @"(?s)\(10.1.1.1\).*forward .*\.internal.*--allow own-dns" : "^$", await RefusalAsync(NetworkOptions));
        Assert.Empty(await RefusalAsync($"{NetworkOptions};allow=own-dns"));
    }

    [Theory]
    [InlineData($"arn:aws:iam::{Account}:root", "(?s)cannot be used by Auto Scaling.*cannot be used by CloudWatch Logs", false)]
    [InlineData(AutoScalingRole, "(?s)^[^.]*cannot be used by CloudWatch Logs.*cannot be used by the cluster's roles", false)]
    [InlineData("*", "^$", true)]
    public async Task Key_OfTheCompany_MustAdmitThoseWhoUseIt(string principal, string expectedRefusal, bool worksAsDefaultKey)
    {
        (_policy, _defaultKey) = (PolicyFor(principal), Key);

        Assert.Matches(expectedRefusal, await RefusalAsync($"kmsKey={Key}"));
        Assert.Matches(worksAsDefaultKey ? "^$" : $"set \"kmsKey\": \"{Key}\"", await RefusalAsync(""));
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Policy_ThatARefusalPrints_PassesUnchangedAndIsRefusedWithoutAnyOneAction()
    {
        var refusal = await RefusalAsync($"kmsKey={Key}");
        var suggestedPolicy = JsonNode.Parse(refusal[refusal.IndexOf('{')..(refusal.LastIndexOf('}') + 1)])!;
        _policy = suggestedPolicy.ToJsonString();
        Assert.Empty(await RefusalAsync($"kmsKey={Key}"));

        // Remove the statement that lets the owner administer the key, because it also gives access to roles in the same account.
        var statements = suggestedPolicy["Statement"]!.AsArray();
        statements.RemoveAt(0);
        Assert.Equal(4, statements.Count);
        foreach (var statement in statements)
        {
            var actions = statement!["Action"]!.AsArray();
            foreach (var action in actions.ToList())
            {
                actions.Remove(action);
                _policy = suggestedPolicy.ToJsonString();
                Assert.Contains(
                    $"the key policy lacks {action} (Sid {statement["Sid"]} in the policy", await RefusalAsync($"kmsKey={Key}"));
                actions.Add(action);
            }
        }

        _policy = suggestedPolicy.ToJsonString().Replace("log-group:/quorum/", "log-group:/other/");
        Assert.Contains("cannot be used by CloudWatch Logs", await RefusalAsync($"kmsKey={Key}"));
    }

    [Theory]
    [InlineData("nobody", $"(?s)ami-0c0ffee0 is encrypted.*aws kms create-grant --key-id {Key} .*--allow ami-key")]
    [InlineData(AutoScalingRole, "^$")]
    public async Task Ami_ThatIsEncrypted_NeedsAutoScalingOnItsOwnKey(string grantee, string refusal)
    {
        BlockDeviceMapping root = new() { DeviceName = "/dev/xvda", Ebs = new() { Encrypted = true, SnapshotId = "snap-1" } };
        _images.Add(new() { Architecture = "x86_64", BlockDeviceMappings = [root] });
        _grantee = grantee;

        Assert.Matches(refusal, await RefusalAsync("amiId=ami-0c0ffee0"));
    }

    [Fact]
    public async Task Key_WithThePolicyOfTheStacksOwn_AdmitsAutoScalingAndNobodyElse()
    {
        (_policy, _defaultKey) = ((await GraphAsync("kmsKey=own")).Named("key")!.Text("policy"), Key);

        Assert.Empty(await RefusalAsync($"kmsKey={Key}"));
        Assert.NotEmpty(await RefusalAsync(""));
    }

    [Fact]
    public async Task Key_WhosePolicyCannotBeRead_NeedsAGrantOrAPersonsWord()
    {
        (_policy, _grantee, _defaultKey) = (null, AutoScalingRole, Key.Replace(Account, "222222222222"));

        Assert.Contains($"set \"kmsKey\": \"{_defaultKey}\"", await RefusalAsync(""));
        Assert.Matches("(?s)^[^.]*the policy of .* cannot be checked.*--allow key-policy", await RefusalAsync($"kmsKey={_defaultKey}"));
        Assert.Empty(await RefusalAsync($"kmsKey={_defaultKey};allow=key-policy"));
        Assert.Matches("(?s)cannot be checked.*--allow key-policy", await RefusalAsync($"kmsKey={Key}"));
    }

    [Theory]
    [InlineData("x86_64", 30, "^$")]
    [InlineData("arm64", 30, "an AMI for x86_64")]
    [InlineData("x86_64", 50, "a root volume of 50 GiB")]
    public async Task Ami_OfTheCompany_MustFitTheLaunchTemplates(string architecture, int rootGiB, string refusal)
    {
        BlockDeviceMapping root = new() { DeviceName = "/dev/xvda", Ebs = new() { VolumeSize = rootGiB } };
        _images.Add(new() { Architecture = architecture, BlockDeviceMappings = [root] });

        Assert.Matches(refusal, await RefusalAsync("amiId=ami-0c0ffee0"));
    }

    [Fact]
    public async Task Incompatibilities_OfANewCluster_AreReportedAtOnceAndStopNoClusterThatRuns()
    {
        _vpc.OwnerId = "222222222222";

        Assert.Matches(
            "(?s)shared by the account 222222222222.*cannot be used by.*has no AMI ami-0c0ffee0", await RefusalAsync(AllOptions));
        Assert.Empty(await RefusalAsync(AllOptions, await GraphAsync(AllOptions)));
    }

    [Fact]
    public async Task DataVolumes_AfterAnotherToolCopiedTheInstancesTags_AreWithoutTheRootVolumes()
    {
        Volume root = new() { VolumeId = "root", Attachments = [new() { Device = "/dev/xvda", DeleteOnTermination = true }] };
        Volume data = new() { VolumeId = "data", Attachments = [new() { Device = "/dev/sdf", DeleteOnTermination = false }] };
        var ec2 = Scripted.Client<IAmazonEC2>(_ => new DescribeVolumesResponse { Volumes = [root, data, new() { VolumeId = "kept" }] });

        Assert.Equal(["data", "kept"], (await ec2.DataVolumesAsync("search", default)).Select(volume => volume.VolumeId));
    }

    private static string PolicyFor(string principal) =>
        JsonSerializer.Serialize(new { Statement = new { Effect = "Allow", Principal = new { AWS = principal }, Action = "kms:*" } });

    private static QuorumSettings SettingsWith(string options) =>
        (Clients.Docker.EngineFinderTests.Settings("") with { Region = "us-east-1", AccountId = Account }).WithInfraOptions(options);

    private static async Task<ResourceGraph> GraphAsync(string options) =>
        ResourceGraph.Parse(await GraphExport.ExportAsync(SettingsWith(options).Infra, "dev"));

    private async Task<string> RefusalAsync(string options, ResourceGraph? stack = null)
    {
        var compatibility = new AccountCompatibility(SettingsWith(options), Scripted.Client<IAmazonEC2>(Ec2), () => StubbedSdk.Kms(Kms()));
        var progress = new SynchronousProgress<StageProgress>(update => Assert.Fail(update.Detail));
        try
        {
            await compatibility.RequireAsync(stack ?? StackState.Missing.Graph, progress, default);
            return "";
        }
        catch (StageException refusal)
        {
            return $"{refusal.Message}\n{refusal.Remedy.ToString()}";
        }
    }

    private object Ec2(object request)
    {
        Assert.Empty(ApiModel.Of("ec2").Problems((AmazonWebServiceRequest)request));
        return ResponseTo(request);
    }

    private object ResponseTo(object request) => request switch
    {
        DescribeVpcsRequest => new DescribeVpcsResponse { Vpcs = [_vpc] },
        DescribeImagesRequest => new DescribeImagesResponse { Images = _images },
        DescribeSnapshotsRequest => new DescribeSnapshotsResponse { Snapshots = [new() { KmsKeyId = Key }] },
        GetEbsDefaultKmsKeyIdRequest => new GetEbsDefaultKmsKeyIdResponse { KmsKeyId = _defaultKey },
        _ => new DescribeDhcpOptionsResponse
        {
            DhcpOptions = [new() { DhcpConfigurations = [new() { Key = "domain-name-servers", Values = [_dnsServers] }] }],
        },
    };

    private StubHandler Kms() => new(async (request, cancellationToken) =>
    {
        const string secondPage = "second-page";
        var isFirstPage = !(await request.Content!.ReadAsStringAsync(cancellationToken)).Contains(secondPage, StringComparison.Ordinal);
        object? answer = request.Headers.GetValues("X-Amz-Target").Single().Split('.')[1] switch
        {
            "DescribeKey" => new { KeyMetadata = new { Arn = Key, KeyManager = "CUSTOMER" } },
            "ListGrants" when isFirstPage => new { Grants = Array.Empty<object>(), NextMarker = secondPage, Truncated = true },
            "ListGrants" => new { Grants = new[] { new { GranteePrincipal = _grantee, Operations = new[] { "CreateGrant" } } } },
            _ => _policy is null ? null : new { Policy = _policy },
        };
        return new HttpResponseMessage(answer is null ? HttpStatusCode.BadRequest : HttpStatusCode.OK)
        {
            Content = new StringContent(JsonSerializer.Serialize(answer ?? new { __type = "AccessDeniedException" })),
        };
    });
}
