using Build.Tests.Aws;
using Build.Tests.BadInput;
using Build.Tests.Bootstrap;
using Build.Tests.Documents;
using Build.Tests.Secrets;
using Build.Tests.Workflows;
using Quorum.Pipeline.Tests;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(Build.Tests.LongestFirst))]

namespace Build.Tests;

/// <summary>The longest tests begin first: one that begins last would run alone at the end, on one core.</summary>
public sealed class LongestFirst : ITestCollectionOrderer
{
    private static readonly Type[] Longest =
        [
            typeof(ReshapeScenarioTests), typeof(AdviceTests), typeof(AwsProfileTests), typeof(LeakTests), typeof(UpgradeTests),
            typeof(PlayedWorkflowTests), typeof(ClusterFilesTests), typeof(TeamWorkflowTests), typeof(ReshapeTests), typeof(SharedCluster),
            typeof(BootstrapTests), typeof(AccountTests), typeof(DeployTests), typeof(SecurityTests), typeof(RefreshInstancesTests),
        ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => Place(collection.TestCollectionDisplayName))];

    private static int Place(string collection)
    {
        var place = Array.FindIndex(Longest, type => collection.Contains(type.FullName!, StringComparison.Ordinal));
        return place < 0 ? Longest.Length : place;
    }
}
