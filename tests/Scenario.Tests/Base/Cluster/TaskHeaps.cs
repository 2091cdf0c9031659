using System.Globalization;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Slots;

namespace Quorum.Scenarios.Base.Cluster;

/// <summary>
/// Finds the heap that Java would get from each task definition. An image is taken to have the heap that the checkout's file has when the
/// image is first seen, so read the heaps before each edit of that file and after each command.
/// </summary>
internal sealed class TaskHeaps(Lab lab)
{
    private const string HeapFile = "images/elasticsearch/config/jvm.options.d/heap.options";
    private const int MaxRevisions = 100;

    private readonly Dictionary<string, int?> _heapByImage = [];

    public bool HasFile => File.Exists(lab.PathOf(HeapFile));

    public void WriteFile(int heapMiB) => lab.Copy.Write(HeapFile, $"-Xms{heapMiB}m\n-Xmx{heapMiB}m\n");

    /// <summary>Checks every revision that was ever registered, because a task may run only in the middle of a deployment.</summary>
    /// <returns>The distinct heaps that the slots have now, in MiB. Null means that Elasticsearch chooses.</returns>
    public async Task<List<int?>> RequireAllFitAsync()
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var ecs = new EcsClusterReader(aws.Ecs, lab.Settings.EcsClusterName);
        var presentHeaps = new List<int?>();
        foreach (var service in await ecs.ServicesAsync(lab.Cancellation))
        {
            var family = TaskDefinitionSpec.Family(Lab.ClusterName, service.ServiceName);
            foreach (var arn in await ecs.NewestRevisionsAsync(family, MaxRevisions, lab.Cancellation))
            {
                var container = (await ecs.DefinitionAsync(arn, lab.Cancellation))!.ContainerDefinitions[0];
                _heapByImage.TryAdd(container.Image, HeapInTheCheckout());
                var options = container.Environment.Find(variable => variable.Name == "ES_JAVA_OPTS")?.Value;
                var heap = HeapIn(options) ?? _heapByImage[container.Image];
                GuaranteeViolatedException.Require(
                    heap is null || heap * 4 <= container.Memory * 3,
                    $"{arn} has a heap of {heap} MiB in a task of {container.Memory} MiB");
                if (arn == service.TaskDefinition) presentHeaps.Add(heap);
            }
        }

        return [.. presentHeaps.Distinct()];
    }

    private static int? HeapIn(string? options) => Regex.Match(options ?? "", @"-Xmx(\d+)m") is { Success: true } heap
        ? int.Parse(heap.Groups[1].Value, CultureInfo.InvariantCulture)
        : null;

    private int? HeapInTheCheckout() => HasFile ? HeapIn(File.ReadAllText(lab.PathOf(HeapFile))) : null;
}
