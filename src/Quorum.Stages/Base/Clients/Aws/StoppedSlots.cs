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
    public string? Notice => _isStopped.Where(slot => slot.Value).Select(slot => slot.Key).Order(StringComparer.Ordinal).ToList() switch
    {
        [] => null,
        var slots => $"This run left {Words.List(slots)} stopped. ECS does not start a stopped slot by itself.",
    };

    public PipelineHandler NewRecorder() => new Recorder(_isStopped);

    private sealed class Recorder(ConcurrentDictionary<string, bool> isStopped) : PipelineHandler
    {
        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var (slot, stops) = executionContext.RequestContext.OriginalRequest switch
            {
                UpdateServiceRequest { DesiredCount: { } count } update => (update.Service, count == 0),
                DeleteServiceRequest delete => (delete.Service, false),
                _ => (null, false),
            };
            if (slot is null or KibanaComponent.Name) return await base.InvokeAsync<T>(executionContext);

            // A stop counts from its request on, because its response may be lost.
            var wasStopped = isStopped.GetValueOrDefault(slot);
            isStopped[slot] = wasStopped || stops;
            try
            {
                var response = await base.InvokeAsync<T>(executionContext);
                isStopped[slot] = stops;
                return response;
            }
            catch (AmazonServiceException refusal) when (!AwsFailures.IsTransient(refusal))
            {
                isStopped[slot] = wasStopped;
                throw;
            }
        }
    }
}
