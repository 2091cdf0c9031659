using System.Text.RegularExpressions;
using Quorum.Models.Elasticsearch;

namespace Quorum.LocalCloud.Elasticsearch;

// The failure stores of data streams. Only a rollover creates a failure index, because rejected documents are not redirected to one.
internal sealed partial class Rest
{
    internal const string FailuresSelector = "::failures";

    private const string FailurePrefix = ".fs-";

    /// <summary>Returns the data stream of a failure index, or null for any other index.</summary>
    internal static string? FailureStreamOf(IndexState index) => index.Outline.IsOutsideStream ? null : FailureStreamOf(index.Name);

    private static string? FailureStreamOf(string index) =>
        index.StartsWith(FailurePrefix, StringComparison.Ordinal) && FailureIndexPattern().Match(index) is { Success: true } found
            ? found.Groups["stream"].Value
            : null;

    /// <summary>Returns the data stream of a backing index or a failure index.</summary>
    private static string? ParentStreamOf(IndexState index) => StreamOf(index) ?? FailureStreamOf(index);

    private static List<IndexState> FailureIndicesOf(ClusterState state, string stream) =>
        [.. state.Indices.Where(index => FailureStreamOf(index) == stream).OrderBy(index => index.Name, StringComparer.Ordinal)];

    private Task<RestReply> RollFailureStoreOverAsync(RestCall call, string stream)
    {
        var (oldIndex, newIndex) = ("", "");
        return UpdateAsync(call, RollOver, _ => RolloverReply(oldIndex, newIndex));

        UpdateOutcome RollOver(ClusterState state)
        {
            var writeIndex = WriteIndex(state, stream) ?? throw RestError.Missing($"rollover target [{stream}] does not exist");
            var failureIndices = FailureIndicesOf(state, stream);
            var generation = Generation(writeIndex) + failureIndices.Count + 1;
            oldIndex = failureIndices.LastOrDefault()?.Name ?? "_none_";
            newIndex = $"{FailurePrefix}{stream}-{world.UtcNow.UtcDateTime:yyyy'.'MM'.'dd}-{generation:D6}";

            var settings = new Dictionary<string, string> { ["index.hidden"] = "true", [ReplicasSetting] = $"{writeIndex.Replicas}" };
            return CreateIndex(call, newIndex, settings, IndexOutline.None);
        }
    }

    [GeneratedRegex(@"\A\.fs-(?<stream>.+)-\d{4}\.\d\d\.\d\d-[0-9]{6}\z")]
    private static partial Regex FailureIndexPattern();
}
