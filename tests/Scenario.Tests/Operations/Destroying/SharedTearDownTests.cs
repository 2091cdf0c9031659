using System.IO.Enumeration;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;
using Quorum.Scenarios.Base.Stack;
using Quorum.Scenarios.Features.Snapshots;

namespace Quorum.Scenarios.Operations.Destroying;

/// <summary>Two clusters share an account, a repository and a backup bucket. Each is torn down by the printed commands.</summary>
[FromNothing]
[Trait("Weight", "24")]
[NeedsProcess("Pulumi's CLI", Tier.Scheduled)]
public sealed class SharedTearDownTests : LabScenario
{
    private const string First = Lab.ClusterName,
        Second = $"{First}-2",
        Options = $"{FakeAwsAccount.BackendOptions};loadBalancer=false;natGateways=one";
    private const string OtherRegionBackup = $"s3://{BackedUpCluster.Bucket}/{First}/000000000000-eu-west-1-uuid/index-0";

    /// <summary>The embedded AWS has no API for a bucket outside its stacks.</summary>
    private readonly List<string> _backups = [BackupOf(First), BackupOf(Second), OtherRegionBackup];

    [Fact]
    public async Task PrintedCommands_OfATearDown_LeaveNothingAndSpareTheOtherCluster()
    {
        await Lab.MustAsync("LocalUp");
        using var aws = new AwsClients(Lab.Settings, Lab.Clock);
        using var account = new FakeAwsAccount(Lab);
        account.UsePulumiDouble();
        Lab.Set("InfraOptions", Options);
        Lab.Set("ClusterAccess", "ssm");
        Lab.AddProfile("second", ("ClusterName", Second));
        await Lab.MustAsync("Deploy --profile second");
        var secondClusterResources = await ListResourcesAsync(aws);
        await DeployIntoTheSameRepositoryAsync(aws);
        var volume = (await aws.Ec2.SlotVolumesAsync(First, default))[0];
        await new ReplacedVolumes(() => aws.Ec2, Lab.Settings).MarkAsync(volume.VolumeId, volume.Tags.Value("quorum:slot")!, default);
        await Lab.MustAsync("ProvisionInfra");

        await TearDownAsync(aws, First);

        Assert.Equal(secondClusterResources, await ListResourcesAsync(aws));
        Assert.Equal([BackupOf(Second), OtherRegionBackup], _backups);
        await Lab.MustAsync("Smoke --profile second");

        await TearDownAsync(aws, Second);

        Assert.Empty(await ListResourcesAsync(aws));
        Assert.Equal([OtherRegionBackup], _backups);
    }

    /// <summary>Only releases before 2.0.0 start a cluster in another's repository, so its keep- tag is absent meanwhile.</summary>
    private async Task DeployIntoTheSameRepositoryAsync(AwsClients aws)
    {
        var keepTag = (await ListResourcesAsync(aws)).Single(name => name.StartsWith("keep-", StringComparison.Ordinal));
        var repository = Lab.Settings.RepositoryName;
        await aws.Ecr.BatchDeleteImageAsync(new() { RepositoryName = repository, ImageIds = [new() { ImageTag = keepTag }] });
        await Lab.MustAsync($"Deploy --profile {Lab.DefaultProfile}");
        await Lab.MustAsync("PushToEcr --profile second");
        await Lab.MustAsync($"Status --profile {Lab.DefaultProfile}");
    }

    private static string BackupOf(string cluster) => $"s3://{BackedUpCluster.Bucket}/{cluster}/000000000000-eu-central-1-uuid/index-0";

    private static async Task<List<string>> ListResourcesAsync(AwsClients aws)
    {
        List<string> all = [.. await new SecretStore(aws.Ssm, Redaction.Shared).NamesAsync("/", default)];
        all.AddRange(((await aws.Ec2.DescribeVolumesAsync()).Volumes ?? []).Select(volume => volume.VolumeId));
        all.AddRange((await aws.Ecs.ListClustersAsync(new())).ClusterArns ?? []);
        foreach (var repository in (await aws.Ecr.DescribeRepositoriesAsync(new())).Repositories ?? [])
        {
            var images = await aws.Ecr.DescribeImagesAsync(new() { RepositoryName = repository.RepositoryName });
            all.Add(repository.RepositoryName);
            all.AddRange((images.ImageDetails ?? []).SelectMany(image => image.ImageTags ?? []));
        }

        return [.. all.Order(StringComparer.Ordinal)];
    }

    private async Task TearDownAsync(AwsClients aws, string cluster)
    {
        Lab.Set("InfraOptions", $"{Options};backupBucket={BackedUpCluster.Bucket}@eu-west-3");
        var run = await Lab.MustAsync($"Destroy --confirm {cluster} --delete-data es-a1-data+es-b1-data+es-c1-data+snapshot-bucket");
        Lab.Set("InfraOptions", Options);
        TestContext.Current.TestOutputHelper!.WriteLine(run.Output);

        var commands = run.Output.Split('\n').Select(PrintedAdvice.SplitArguments).Where(words => words is ["aws", ..]);
        foreach (var words in commands)
        {
            Assert.Equal(["--region", words[1] == "s3" ? "eu-west-3" : "eu-central-1"], words[^2..]);
            await RunAwsCliCommandAsync(aws, words[1..^2]);
        }
    }

    private Task RunAwsCliCommandAsync(AwsClients aws, string[] words) => words switch
    {
        ["ec2", "delete-volume", "--volume-id", var id] => aws.Ec2.DeleteVolumeAsync(new() { VolumeId = id }),
        ["ssm", "delete-parameters", "--names", .. { Length: <= 10 } names] =>
            Task.WhenAll(names.Select(name => aws.Ssm.DeleteParameterAsync(new() { Name = name }))),
        ["ecr", "delete-repository", "--force", "--registry-id", "000000000000", "--repository-name", var name] =>
            aws.Ecr.DeleteRepositoryAsync(new() { RepositoryName = name, Force = true }),
        ["ecr", "batch-delete-image", "--image-ids", var tag, "--registry-id", "000000000000", "--repository-name", var name] =>
            aws.Ecr.BatchDeleteImageAsync(new() { RepositoryName = name, ImageIds = [new() { ImageTag = tag["imageTag=".Length..] }] }),
        ["s3", "rm", var folder, "--recursive", "--exclude", "*", "--include", var pattern] =>
            Task.FromResult(_backups.RemoveAll(key => FileSystemName.MatchesSimpleExpression(folder + pattern, key))),
        _ => throw new GuaranteeViolatedException($"the lab does not know this command: {string.Join(' ', words)}"),
    };
}
