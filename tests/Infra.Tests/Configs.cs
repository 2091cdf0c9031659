using System.Collections.Concurrent;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Infra;
using Quorum.Infra.Export;

namespace Infra.Tests;

internal static class Configs
{
    public static readonly InfraConfig Small = new() { ClusterName = "quorum-test", Region = "eu-west-1", AccountId = "000000000000" };

    /// <summary>Everything switched on.</summary>
    public static readonly InfraConfig Full = Small with
    {
        SlotsPerZone = 2,
        DedicatedMasters = true,
        InterfaceEndpoints = true,
        KmsKey = "own",
        BastionSshCidr = "203.0.113.0/24",
        AlarmTopicArn = "arn:aws:sns:eu-west-1:000000000000:alarms",
        AlarmEmails = ["ops@example.org"],
        GitHubRepository = "octo-org@1234/octo-repo@5678",
        ClientCidrs = ["10.7.0.0/16", "172.20.0.0/16"],
        EndpointPrincipals = ["arn:aws:iam::111111111111:root"],
        MasterInstanceType = "t3.medium",
        StateBackend = "s3://quorum-state?region=eu-west-1",
        SecretsProvider = "awskms://alias/quorum-state?region=eu-west-1",
    };

    /// <summary>Every kind of group, on both kinds of processors.</summary>
    public static readonly InfraConfig Tiered = Full with
    {
        NodeGroups = """
            {
              "master": { "Roles": "master", "PerZone": 1, "InstanceType": "m7g.large", "VolumeSize": 20 },
              "hot": { "Roles": "data_hot data_content ingest", "PerZone": 2, "InstanceType": "r7g.xlarge", "VolumeSize": 500,
                       "VolumeIops": 6000, "VolumeThroughput": 500, "Heap": "12g", "Attributes": { "storage": "fast" } },
              "warm": { "Roles": ["data_warm"], "Count": 2, "LoadBalancer": false },
              "front": { "Roles": [], "Count": 1 },
              "ingest-with-longname": { "Roles": "ingest", "Count": 1 }
            }
            """,
    };

    /// <summary>In somebody else's network.</summary>
    public static readonly InfraConfig Given = Full with
    {
        VpcId = "vpc-0123456789abcdef0",
        SubnetIds = ["subnet-0123456789abcdefa", "subnet-0123456789abcdefb", "subnet-0123456789abcdefc"],
    };

    /// <summary>The longest names that the settings take, in a region with a long name.</summary>
    public static readonly InfraConfig LongestNames = Given with
    {
        ClusterName = "abcdefghij-abcdefghij-ab",
        Region = "ap-southeast-1",
        RepositoryName = new('r', 256),
        AlarmTopicArn = "arn:aws:sns:ap-southeast-1:000000000000:alarms",
        HttpsCertificate = "/aws/reference/secretsmanager/".PadRight(128, 's'),
        RestoreFrom = [$"{new string('a', 63)}/".PadRight(255, 'f'), $"{new string('b', 63)}/".PadRight(255, 'f')],
        RestoreKeys = [.. "ab".Select(id => $"arn:aws:kms:ap-southeast-2:000000000000:key/{new string(id, 36)}")],
    };

    private static readonly ConcurrentDictionary<InfraConfig, Lazy<Task<ResourceGraph>>> Graphs = new();

    /// <summary>Exported once for each configuration: the tests only read it.</summary>
    public static Task<ResourceGraph> GraphAsync(this InfraConfig config) => Graphs.GetOrAdd(
        config, _ => new(async () => ResourceGraph.Parse(await GraphExport.ExportAsync(config, "dev")))).Value;

    /// <summary>The pipeline's settings for the embedded AWS.</summary>
    public static QuorumSettings Local(string root) => new()
    {
        Root = root,
        Profile = "local",
        Cloud = CloudKind.Local,
        ClusterName = "quorum-local",
        Region = "us-east-1",
        AccountId = "000000000000",
        LocalPort = 4599,
        LocalRuntime = "auto",
        ZoneCount = 3,
        SlotsPerZone = 2,
        InstanceType = "m6i.large",
        VolumeSizeGiB = 100,
        VpcCidr = "10.42.0.0/16",
        RepositoryName = "quorum/elasticsearch",
        ElasticsearchVersion = "8.17.2",
        BaseImage = "docker.elastic.co/elasticsearch/elasticsearch:8.17.2",
        Platform = "linux/amd64",
        Access = "direct",
        WriteProbe = true,
    };

    public static string Data(string name)
    {
        using var reader = new StreamReader(typeof(Configs).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
