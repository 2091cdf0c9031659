using Quorum.Foundation;
using Quorum.Settings;
using Quorum.Snapshots;

namespace Infra.Tests.Policies;

public sealed class RestoreRightsTests
{
    private const string Bucket = "quorum-prod-snapshots-000000000000-eu-central-1", Key = "arn:aws:kms:eu-central-1:000000000000:key/1";

    private static readonly QuorumSettings Second =
        (Configs.Local("") with { Cloud = CloudKind.Aws }).WithInfraOptions($"restoreFrom={Bucket};restoreKeys={Key}");

    [Fact]
    public async Task Nodes_OnAnotherClustersBucket_MayOnlyRead()
    {
        var policies = await RolePolicies.ReadAsync(Second.Infra);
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
        Assert.Equal(settings, string.Join(' ', new RestoreSource(from, Second).Repository.Settings.Values));

    [Fact]
    public void Source_WithoutRights_NamesTheOption() =>
        Assert.Contains("restoreFrom=", Assert.Throws<StageException>(() => new RestoreSource("quorum", Second)).WayOut);
}
