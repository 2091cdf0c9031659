using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots.Choice;
using Quorum.Foundation;

namespace Infra.Tests.Policies;

public sealed class RestorePermissionsTests
{
    private const string Bucket = "quorum-prod-snapshots-000000000000-eu-central-1", Key = "arn:aws:kms:eu-central-1:000000000000:key/1";

    private static readonly QuorumSettings SecondCluster =
        (Configs.Local("") with { Cloud = CloudKind.Aws }).WithInfraOptions($"restoreFrom={Bucket};restoreKeys={Key}");

    private static readonly QuorumSettings MoveSettings =
        (Configs.Local("") with { Cloud = CloudKind.Aws }).WithInfraOptions("restoreFrom=my-backups/prod/");

    [Fact]
    public async Task Nodes_OnAnotherClustersBucket_MayOnlyRead()
    {
        var policies = await RolePolicies.ReadAsync(SecondCluster.Infra);
        Assert.True(policies.Allows("task", "s3:ListBucket", $"arn:aws:s3:::{Bucket}"));
        string[] actions = ["s3:GetObject", "s3:PutObject", "s3:DeleteObject"];
        Assert.Equal(["s3:GetObject"], actions.Where(action => policies.Allows("task", action, $"arn:aws:s3:::{Bucket}/index-0")));
        Assert.True(policies.Allows("task", "kms:Decrypt", Key, "kms:ViaService", "s3.eu-central-1.amazonaws.com"));
        Assert.False(policies.Allows("task", "kms:Decrypt", Key, "kms:ViaService", "ssm.eu-central-1.amazonaws.com"));
    }

    [Theory]
    [InlineData("quorum-prod", $"true {Bucket} eu-central-1 https://s3.eu-central-1.amazonaws.com")]
    [InlineData("moved/", "true quorum-local-snapshots-000000000000-us-east-1 moved")]
    public void Source_OnAws_IsReadOnlyInItsOwnRegion(string from, string settings) =>
        Assert.Equal(settings, string.Join(' ', new RestoreSource(from, SecondCluster, "--restore-from").Repository.Settings.Values));

    [Theory]
    [InlineData("my-backups/prod/", "true my-backups prod")]
    [InlineData("s3://my-backups/prod/ES/7@eu-west-1", "true my-backups prod/ES/7 eu-west-1 https://s3.eu-west-1.amazonaws.com")]
    public void Source_InAnyBucket_HasItsFolderAndRegion(string from, string settings)
    {
        var source = new RestoreSource(RestoreRequest.Read(from: from).From!, MoveSettings, "--restore-from");

        Assert.Equal(settings, string.Join(' ', source.Repository.Settings.Values));
    }

    [Fact]
    public void Source_WithoutARegion_GetsTheRegionThatS3Reports()
    {
        var withoutRegion = new RestoreSource("my-backups/prod/", MoveSettings, "--restore-from");
        var withRegion = new RestoreSource("my-backups/prod/@eu-west-1", MoveSettings, "--restore-from");

        Assert.Equal("my-backups", withoutRegion.BucketWithoutRegion);
        Assert.Equal(withRegion.Repository.Settings, withoutRegion.WithRegion("eu-west-1").Repository.Settings);
        Assert.Null(new RestoreSource("quorum-prod", SecondCluster, "--restore-from").BucketWithoutRegion);
        Assert.Null(new RestoreSource("moved/", SecondCluster, "--restore-from").BucketWithoutRegion);
    }

    [Fact]
    public async Task Source_IsAccepted_ExactlyWhereTheNodesMayRead()
    {
        var policies = await RolePolicies.ReadAsync(MoveSettings.Infra);
        string[] locations = ["my-backups", "my-backups/prod", "my-backups/prod/a/b", "my-backups/production", "other/prod"];

        var readable = locations.Where(location => policies.Allows("task", "s3:GetObject", $"arn:aws:s3:::{location}/index-0")).ToList();

        Assert.Equal(["my-backups/prod", "my-backups/prod/a/b"], readable);
        Assert.Equal(
            readable,
            locations.Where(location => Record.Exception(() => new RestoreSource(location, MoveSettings, "--restore-from")) is null));
        Assert.True(policies.Allows("task", "s3:ListBucket", "arn:aws:s3:::my-backups"));
    }

    [Fact]
    public void Source_ThatMatchesSeveralBuckets_AsksForOneOfThem()
    {
        var settings = SecondCluster.WithInfraOptions($"restoreFrom={Bucket},quorum-prod-snapshots-000000000000-eu-west-1");

        var failure = Assert.Throws<StageException>(() => new RestoreSource("quorum-prod", settings, "--restore-from"));

        Assert.Contains("matches several buckets", failure.Message);
        Assert.DoesNotContain("restoreFrom", failure.Remedy.ToString());
    }

    [Fact]
    public void Source_WithoutPermissions_NamesTheOption()
    {
        var refusal = Assert.Throws<StageException>(() => new RestoreSource("quorum", SecondCluster, "--restore-from"));
        Assert.Contains("add \"restoreFrom\": [\"", refusal.Remedy.ToString());
    }
}
