using Quorum.Base.Input.Settings;
using Quorum.Features.Snapshots;
using Quorum.Foundation;
using Quorum.Infra.Rights;
using Quorum.LocalCloud.Elasticsearch;
using Quorum.LocalCloud.Iam;
using static Quorum.Scenarios.Features.Snapshots.BackedUpCluster;

namespace Quorum.Scenarios.Features.Snapshots;

/// <summary>
/// Checks Quorum's repository settings, IAM roles and suggested policies against a simulated bucket in another region and account. Real S3
/// is not used.
/// </summary>
public sealed class OtherAccountTests : LabScenario
{
    private const string Key = "arn:aws:kms:eu-west-3:222222222222:key/backups";
    private const string S3FullAccessPolicy = """{"Statement":{"Effect":"Allow","Action":"s3:*","Resource":"*"}}""";

    internal override Shape Shape =>
        Shape.Deployed.With(("InfraOptions", $"{Options};backupKey={Key};gitHubRepository=octo-org@1234/search@9012"))
            .With(("ElasticsearchVersion", "8.19.26"));

    private BackupPermissions Permissions => BackupPermissions.Of(Lab.Settings.Infra)!;

    private ExternalBucket ConfiguredBucket =>
        new(Bucket, "eu-west-3", "222222222222", Permissions.BucketPolicy) { Key = (Key, Permissions.KeyPolicy!) };

    [Theory]
    [InlineData("nothing")]
    [InlineData("the bucket's policy")]
    [InlineData("the key's policy")]
    [InlineData("region")]
    [InlineData("canned_acl")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Backup_ThatLacks_IsRefusedUnlessItLacksNothing(string missing)
    {
        var bucket = missing switch
        {
            "the bucket's policy" => ConfiguredBucket with { Policy = "" },
            "the key's policy" => ConfiguredBucket with { Key = (Key, "") },
            _ => ConfiguredBucket,
        };
        Lab.World.Get<SimulatedNodes>().OtherBuckets.Add(bucket);
        var goal = await GoalAsync();
        var snapshots = new ClusterSnapshots(
            await Lab.ClientAsync(), goal with { Settings = goal.Settings.Where(each => each.Key != missing).ToDictionary() }, Lab.Clock);

        var failure = await Record.ExceptionAsync(() => snapshots.EnsureAsync(Lab.SilentProgress, default));

        if (missing == "nothing") Assert.True((await snapshots.TakeAsync("manual", null, Lab.SilentProgress, default)).Complete);
        else Assert.Matches(@"generate the policies .* with \./build\.sh Verify", Assert.IsType<StageException>(failure).Remedy.ToString());
    }

    [Fact]
    public async Task Roles_OfTheCluster_WriteOnlyItsOwnFolderAndDestroyNothing()
    {
        var ownPath = (await GoalAsync()).Settings["base_path"]!;
        var (predecessor, otherCluster) =
            ($"{Lab.ClusterName}/111111111111-eu-west-1-x", ownPath.Replace(Lab.ClusterName, "quorum-test-2"));
        string[] irreversibleActions =
            ["DeleteObjectVersion", "DeleteBucket", "PutBucketVersioning", "PutLifecycleConfiguration", "PutBucketPolicy"];
        string[] roles = ["task", "instance", "execution", "bastion", "deploy", "nightly"];

        var allowed =
            from role in roles
            from action in irreversibleActions.Concat(["GetObject", "PutObject", "DeleteObject"])
            from folder in action.Contains("Object", StringComparison.Ordinal) ? [ownPath, predecessor, otherCluster] : (string[])[""]
            where ConfiguredBucket.Allows(RoleOf(role), $"s3:{action}", ArnOf(folder))
            select (role, action, folder);

        Assert.Equal(
            [
                ("task", "GetObject", ownPath),
                ("task", "GetObject", predecessor),
                ("task", "PutObject", ownPath),
                ("task", "DeleteObject", ownPath)
            ],
            allowed);
        Assert.True(ConfiguredBucket.Allows(RoleOf("deploy"), "s3:GetBucketVersioning", ArnOf("")));

        // Within one account, a role's own policy is enough for access, so only the bucket policy's Deny stops an overprivileged role.
        var overprivilegedRole = RoleOf("deploy") with { Policies = [S3FullAccessPolicy], Boundary = null };
        var sameAccount = ConfiguredBucket with { Account = Lab.Settings.AccountId };
        Assert.All(irreversibleActions, action => Assert.False(sameAccount.Allows(overprivilegedRole, $"s3:{action}", ArnOf(""))));
        Assert.True((sameAccount with { Policy = "" }).Allows(overprivilegedRole, "s3:DeleteBucket", ArnOf("")));
    }

    private static string ArnOf(string folder) => folder == "" ? $"arn:aws:s3:::{Bucket}" : $"arn:aws:s3:::{Bucket}/{folder}/index-0";

    private Role RoleOf(string name) => Lab.World.Get<RoleStore>().Find(Lab.Settings.Infra.RoleName(name))!;

    private Task<RepositoryGoal> GoalAsync() => Lab.OnClusterAsync(cluster =>
        Task.FromResult(RepositoryGoal.ForBackup(Lab.Settings with { Cloud = CloudKind.Aws }, cluster.Infra, "a-uuid")!));
}
