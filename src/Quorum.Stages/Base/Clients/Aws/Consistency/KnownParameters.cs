using System.Collections.Immutable;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws.Consistency;

/// <summary>Remembers what one run has done with each SSM parameter.</summary>
internal sealed class KnownParameters(IClock clock)
{
    private ImmutableDictionary<string, KnownParameter> _all = ImmutableDictionary<string, KnownParameter>.Empty;

    public IClock Clock => clock;

    public ImmutableDictionary<string, KnownParameter> Snapshot => Volatile.Read(ref _all);

    /// <summary>
    /// Creates the handler that records the writes. Add it below the cache, so that a write is known before the cache accepts a new read.
    /// </summary>
    public PipelineHandler NewRecorder() => new Recorder(this);

    public void RecordRead(Parameter found) => Track(found.Name, known => known.AfterRead(found, clock.Now));

    private void Track(string name, Func<KnownParameter, KnownParameter> change) =>
        ImmutableInterlocked.AddOrUpdate(ref _all, name, _ => change(KnownParameter.Unknown), (_, known) => change(known));

    private sealed class Recorder(KnownParameters parameters) : PipelineHandler
    {
        public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var request = executionContext.RequestContext.OriginalRequest;
            try
            {
                var response = await base.InvokeAsync<T>(executionContext);
                Record(request, response);
                return response;
            }
            catch (AmazonServiceException refusal)
            {
                Record(request, refusal);
                throw;
            }
        }

        private void Record(AmazonWebServiceRequest request, object outcome)
        {
            switch (request, outcome)
            {
                case (PutParameterRequest put, PutParameterResponse { Version: { } version }):
                    parameters.Track(put.Name, known => known.AfterPut(version, put.Value, parameters.Clock.Now));
                    break;
                case (PutParameterRequest put, ParameterAlreadyExistsException):
                    parameters.Track(put.Name, known => known.AfterRefusedCreate(parameters.Clock.Now));
                    break;
                case (DeleteParameterRequest delete, DeleteParameterResponse or ParameterNotFoundException):
                    parameters.Track(delete.Name, known => known.AfterDelete(parameters.Clock.Now));
                    break;
            }
        }
    }
}
