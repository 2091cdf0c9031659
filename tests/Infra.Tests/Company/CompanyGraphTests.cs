using System.Formats.Tar;
using System.IO.Compression;
using Pulumi;
using Pulumi.Automation;
using Pulumi.Aws.Ebs;
using Pulumi.Aws.Ec2;
using Quorum.Base.Stack.Engines;
using Quorum.Base.Stack.Graph;
using Quorum.Base.Stack.Pinning;
using Quorum.Infra;
using Quorum.Infra.Components;
using Quorum.Infra.Config;
using Quorum.Infra.Export;

namespace Infra.Tests.Company;

public sealed class CompanyGraphTests
{
    private static readonly InfraConfigKey Tags = InfraConfigKeys.Find("tags")!;
    private static readonly string ReleasedFolder = Path.Combine(ProcessRun.Repository, "tests", "cases", "released");

    public static TheoryData<string> Releases => [.. Directory.GetDirectories(ReleasedFolder).Select(folder => Path.GetFileName(folder))];

    [Fact]
    public async Task Tags_AddedToACluster_ChangeOnlyTagsAndThePermissionToTag()
    {
        var (before, after) = (await Configs.Full.GraphAsync(), await Configs.Full.WithExample(Tags).GraphAsync());

        var plan = StackPlan.Between(before, after);

        Assert.Equal([OperationType.Update], plan.Steps.Select(step => step.Operation).Distinct());
        var nonTagChanges = plan.Changes.Where(change => change.Detail is not ("tags" or "tagSpecifications, tags"));
        Assert.Equal(["policy-deploy"], nonTagChanges.Select(change => change.Name));
    }

    [Theory]
    [MemberData(nameof(Releases))]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Graph_OfAReleasedCluster_HasNothingReplaced(string release)
    {
        using var archive = File.OpenRead(Path.Combine(ReleasedFolder, release, "settled.tgz"));
        using var reader = new TarReader(new GZipStream(archive, CompressionMode.Decompress));
        var entry = reader.GetNextEntry()!;
        while (!entry.Name.EndsWith("applied-graph.json")) entry = reader.GetNextEntry()!;
        var before = ResourceGraph.Parse(new StreamReader(entry.DataStream!).ReadToEnd());

        var currentGraphJson = await GraphExport.ExportAsync(InfraConfig.FromKeys(before.Config.GetValueOrDefault), before.Stack);

        var plan = StackPlan.Between(before, ResourceGraph.Parse(currentGraphJson));
        Assert.NotEqual(0, plan.UnchangedCount);
        Assert.DoesNotContain(plan.Steps, step => step.Operation == OperationType.Replace);
        Assert.DoesNotContain(plan.Changes, change => change.Detail.Split(", ").Intersect(["path", "tags", "tagSpecifications"]).Any());
    }

    [Fact]
    public async Task Policies_UnderAPath_NameOnlyRolesAndPoliciesThatExist()
    {
        var graph = await (Configs.Full with { IamPath = "/teams/search/", Kibana = true }).GraphAsync();

        var iamArns = graph.Resources.SelectMany(resource => (resource.Text("policy") ?? "").Split('"'))
            .Where(word => word.StartsWith("arn:aws:iam:") && word.Contains(Configs.Full.ClusterName))
            .ToList();

        Assert.NotEmpty(iamArns);
        Assert.All(iamArns, arn => Assert.Contains("/teams/search/quorum-test-", arn));
    }

    [Fact]
    public async Task Bastion_BesideArmSlotsWithAnAmiOfTheirOwn_StartsThatAmi()
    {
        var config = Configs.Small with { InstanceType = "m7g.xlarge", AmiId = "ami-0c0ffee0c0ffee000" };

        var graph = await AmiLock.Pinned(Configs.Local("") with { Infra = config }).GraphAsync();

        var bastion = graph.Named("bastion-template")!;
        Assert.Equal((config.AmiId, "t4g.micro"), (bastion.Text("imageId"), bastion.Text("instanceType")));
    }

    [Fact]
    public void IgnoredTags_ForTheProvider_AreOneObjectOfKeysAndPrefixes()
    {
        var config = Configs.Small with { IgnoreTags = ["Patch Group", "backup:*"] };

        Assert.Equal("""{"keys":["Patch Group"],"keyPrefixes":["backup:"]}""", PulumiSession.Configuration(config)["aws:ignoreTags"].Value);
        Assert.DoesNotContain("aws:ignoreTags", PulumiSession.Configuration(Configs.Small));
    }

    [Fact]
    public async Task Transformation_WithAFurtherSecurityGroup_ReachesEveryMachineAndReplacesNothing()
    {
        var graph = await TransformedAsync(resource =>
        {
            (resource.Args as LaunchTemplateArgs)?.VpcSecurityGroupIds.Add("sg-0123456789abcdef0");
            return new(resource.Args, resource.Options);
        });

        var plan = StackPlan.Between(await Configs.Small.GraphAsync(), graph);
        Assert.Equal(Enumerable.Repeat("vpcSecurityGroupIds", 4), plan.Changes.Select(change => change.Detail));
        Assert.Equal(["sg-slots-id", "sg-0123456789abcdef0"], graph.Named("es-a1-template")!.Texts("vpcSecurityGroupIds"));
        Assert.Empty(GraphPolicies.Check(graph));
    }

    [Fact]
    public async Task Transformation_ThatDoesHarm_IsJudgedByTheGuardsAndPolicies()
    {
        var unencryptedVolume = new VolumeArgs { AvailabilityZone = "eu-west-1a", Encrypted = false };
        var graph = await TransformedAsync(resource => resource.Resource.GetResourceName() == "es-a1-data"
            ? new(unencryptedVolume, new CustomResourceOptions { Parent = resource.Options.Parent })
            : null);

        var plan = StackPlan.Between(await Configs.Small.GraphAsync(), graph);
        Assert.Equal("es-a1-data", Assert.Single(DriftGuard.Check(plan.Steps, [])).Step.Name);
        var violatedPolicies = GraphPolicies.Check(graph)
            .Where(finding => finding.Resource == "es-a1-data")
            .Select(finding => finding.Policy);
        Assert.Equal(["EncryptedAtRest", "DeletionProtected", "TagsComplete"], violatedPolicies);
    }

    private static async Task<ResourceGraph> TransformedAsync(ResourceTransformation change)
    {
        var config = Configs.Small;
        var json = await GraphExport.ExportAsync(
            config, "dev", options => InfraProgram.DefineAsync(config, options, [new TeamResources(change)]));
        return ResourceGraph.Parse(json);
    }

    private sealed class TeamResources(ResourceTransformation change) : IOwnResources
    {
        public void AddTo(Cluster cluster)
        {
        }

        public ResourceTransformationResult? Transform(InfraConfig config, ResourceTransformationArgs resource) => change(resource);
    }
}
