using System.Collections.Concurrent;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Quorum.ApiModels;
using Quorum.Base.Clients.Aws;

namespace Quorum.Testing;

/// <summary>Records the requests that this process's AWS SDK clients send to one endpoint, until the recorder is disposed.</summary>
internal sealed class SentRequests : IRuntimePipelineCustomizer, IDisposable
{
    public SentRequests(string endpoint)
    {
        UniqueName = endpoint;
        RuntimePipelineCustomizerRegistry.Instance.Register(this);
    }

    public string UniqueName { get; }

    public ConcurrentQueue<(string Service, string Operation, JsonNode Request)> All { get; } = new();

    /// <summary>Returns the AWS operations whose request types Quorum's code references.</summary>
    public static IReadOnlyList<string> PossibleOperations()
    {
        using var assembly = new PEReader(File.OpenRead(typeof(AwsClients).Assembly.Location));
        var metadata = assembly.GetMetadataReader();
        return
        [
            .. from type in metadata.TypeReferences.Select(metadata.GetTypeReference)
               let name = metadata.GetString(type.Name)
               where metadata.GetString(type.Namespace).Split('.') is ["Amazon", _, "Model"]
                   && name.EndsWith("Request", StringComparison.Ordinal)
               select Operation(name),
        ];
    }

    public void Customize(Type type, RuntimePipeline pipeline) => pipeline.AddHandler(new Recorder(this));

    public void Dispose() => RuntimePipelineCustomizerRegistry.Instance.Deregister(this);

    private static string Operation(string request) => request[..^"Request".Length];

    private sealed class Recorder(SentRequests sent) : PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
        {
            var call = executionContext.RequestContext;
            if (call.ClientConfig.ServiceURL?.TrimEnd('/') == sent.UniqueName)
                sent.All.Enqueue(
                    (call.ClientConfig.AuthenticationServiceName, Operation(call.RequestName), ApiModel.Json(call.OriginalRequest)!));
            return base.InvokeAsync<T>(executionContext);
        }
    }
}
