using System.Collections.Concurrent;
using Amazon.ECS.Model;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Quorum.Foundation;
using Quorum.Infra.Kibana;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// Remembers the slots that this run has stopped and not started again. It watches the requests to ECS, so that it still knows them when
/// AWS no longer responds.
/// </summary>
internal sealed class StoppedSlots
{
    private readonly ConcurrentDictionary<string, bool> _isStopped = [];

    /// <summary>A sentence for the end of a failed run, or null if it has left no slot stopped.</summary>
    public string? Notice => SlotsThatAre(stopped: true) switch
    {
        [] => null,
        var slots => $"This run left {Words.List(slots)} stopped. ECS does not start a stopped slot by itself.",
    };

    /// <summary>The slots that this run has stopped and started again.</summary>
    public List<string> Restarted => SlotsThatAre(stopped: false);

    public PipelineHandler NewRecorder() => new Recorder(_isStopped);

    private List<string> SlotsThatAre(bool stopped) =>
        [.. _isStopped.Where(slot => slot.Value == stopped).Select(slot => slot.Key).Order(StringComparer.Ordinal)];

    private sealed class Recorder(ConcurrentDictionary<string, bool> isStopped) : PipelineHandler
    {
        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var request = executionContext.RequestContext.OriginalRequest;
            var (slot, stops) = request switch
            {
                UpdateServiceRequest { DesiredCount: { } count } update => (update.Service, count == 0),
                DeleteServiceRequest delete => (delete.Service, false),
                _ => (null, false),
            };
            if (slot is null or KibanaComponent.Name) return await base.InvokeAsync<T>(executionContext);

            // A stop counts from its request on, because its response may be lost.
            var isKnown = isStopped.TryGetValue(slot, out var wasStopped);
            if (stops) isStopped[slot] = true;
            try
            {
                var response = await base.InvokeAsync<T>(executionContext);
                if (request is DeleteServiceRequest) isStopped.TryRemove(slot, out _);
                else if (isKnown) isStopped[slot] = stops;
                return response;
            }
            catch (AmazonServiceException refusal) when (!AwsFailures.IsTransient(refusal))
            {
                if (isKnown) isStopped[slot] = wasStopped;
                else isStopped.TryRemove(slot, out _);
                throw;
            }
        }
    }
}
