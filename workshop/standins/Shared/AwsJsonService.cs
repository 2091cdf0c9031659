#nullable enable

using System.Net;
using System.Text.Json;
using Amazon.Runtime;
using Amazon.Runtime.Endpoints;
using Amazon.Runtime.Internal;
using Amazon.Runtime.Internal.Transform;
using Amazon.Util;

namespace Amazon.StandIn.AwsJson;

/// <summary>What differs from one AWS JSON 1.1 service to the next. AWSSDK.Core does the rest.</summary>
/// <param name="ServiceId">E.g. <c>ECS</c>; also names the variable <c>AWS_ENDPOINT_URL_ECS</c> (AWSSDK.Core reads it).</param>
/// <param name="EndpointPrefix">First label of the host, e.g. <c>ecs</c> or <c>api.ecr</c>.</param>
/// <param name="SigningName">SigV4 service name, e.g. <c>ecs</c>.</param>
/// <param name="TargetPrefix">X-Amz-Target before the dot.</param>
/// <param name="ApiVersion">E.g. <c>2014-11-13</c>.</param>
/// <param name="BaseException">The service's own exception; its sibling namespace <c>.Model</c> holds the typed ones.</param>
internal sealed record AwsJsonService(
    string ServiceId, string EndpointPrefix, string SigningName, string TargetPrefix, string ApiVersion, Type BaseException)
    : IServiceMetadata
{
    private const int MaxErrorRetry = 4;
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3.1);

    /// <summary>For the config's base constructor.</summary>
    public static DefaultConfigurationProvider Defaults { get; } = new(Enum.GetValues<DefaultConfigurationMode>()
        .Select(mode => new DefaultConfiguration
        {
            Name = mode, RetryMode = RequestRetryMode.Standard, ConnectTimeout = ConnectTimeout, TlsNegotiationTimeout = ConnectTimeout,
        }));

    public IDictionary<string, string> OperationNameMapping { get; } = new Dictionary<string, string>();

    /// <summary>For the config's constructor: everything AWSSDK.Core needs to find and sign for the service.</summary>
    public void Configure(ClientConfig config)
    {
        config.ServiceId = ServiceId;
        config.AuthenticationServiceName = SigningName;
        config.MaxErrorRetry = MaxErrorRetry;
        config.EndpointProvider = new EndpointProvider();
    }

    /// <summary>For <c>AmazonServiceClient.CustomizeRuntimePipeline</c>.</summary>
    public void Customize(RuntimePipeline pipeline)
    {
        pipeline.RemoveHandler<Amazon.Runtime.Internal.EndpointResolver>();
        pipeline.AddHandlerAfter<Marshaller>(new EndpointHandler(this));
        pipeline.AddHandlerAfter<EndpointHandler>(new SigV4Only());
    }

    public InvokeOptions Call<TResponse>() where TResponse : AmazonWebServiceResponse, new() =>
        new() { RequestMarshaller = new RequestWriter(this), ResponseUnmarshaller = new ResponseReader<TResponse>(this) };

    public Endpoint Endpoint(IClientConfig config, RegionEndpoint? alternate)
    {
        if (config.UseFIPSEndpoint || config.UseDualstackEndpoint)
            throw new AmazonClientException("FIPS and dual-stack endpoints need the real package: QUORUM_PACKAGES=real");
        if (!string.IsNullOrEmpty(config.ServiceURL)) return new(config.ServiceURL);
        var region = alternate ?? config.RegionEndpoint ?? throw new AmazonClientException("Invalid Configuration: Missing Region");
        return new($"https://{EndpointPrefix}.{region.SystemName}.{region.PartitionDnsSuffix}");
    }

    private sealed class EndpointProvider : IEndpointProvider
    {
        public Endpoint ResolveEndpoint(EndpointParameters parameters) => (Endpoint)parameters[nameof(Endpoint)];
    }

    private sealed class EndpointHandler(AwsJsonService service) : BaseEndpointResolver
    {
        protected override void ServiceSpecificHandler(IExecutionContext executionContext, EndpointParameters parameters) =>
            InjectHostPrefix(executionContext.RequestContext);

        protected override EndpointParameters MapEndpointsParameters(IRequestContext requestContext) =>
            new() { [nameof(Endpoint)] = service.Endpoint(requestContext.ClientConfig, requestContext.Request.AlternateEndpoint) };
    }

    private sealed class SigV4Only : BaseAuthResolverHandler
    {
        protected override List<Amazon.Runtime.Internal.Auth.IAuthSchemeOption> ResolveAuthOptions(IExecutionContext executionContext) =>
            Amazon.Runtime.Credentials.Internal.AuthSchemeOption.DEFAULT_SIGV4;
    }

    private sealed class RequestWriter(AwsJsonService service) : IMarshaller<IRequest, AmazonWebServiceRequest>
    {
        public IRequest Marshall(AmazonWebServiceRequest input)
        {
            // The operation is named as the request's type is.
            var operation = input.GetType().Name[..^"Request".Length];
            var request = new DefaultRequest(input, "Amazon." + service.ServiceId) { HttpMethod = "POST", ResourcePath = "/" };
            request.Headers["X-Amz-Target"] = $"{service.TargetPrefix}.{operation}";
            request.Headers[HeaderKeys.ContentTypeHeader] = "application/x-amz-json-1.1";
            request.Headers[HeaderKeys.XAmzApiVersion] = service.ApiVersion;
            request.Content = JsonSerializer.SerializeToUtf8Bytes(input, input.GetType(), AwsJsonFormat.Options);
            return request;
        }
    }

    private sealed class ResponseReader<TResponse>(AwsJsonService service) : JsonResponseUnmarshaller
        where TResponse : AmazonWebServiceResponse, new()
    {
        public override AmazonWebServiceResponse Unmarshall(JsonUnmarshallerContext context)
        {
            using var body = new MemoryStream();
            context.Stream.CopyTo(body);
            return body.Length == 0 ? new TResponse() : JsonSerializer.Deserialize<TResponse>(body.ToArray(), AwsJsonFormat.Options)!;
        }

        /// <summary>The typed exception that the error code names, or the service's own for a code without a type.</summary>
        public override AmazonServiceException UnmarshallException(
            JsonUnmarshallerContext context, Exception innerException, HttpStatusCode statusCode)
        {
            var reader = new Amazon.Runtime.Internal.Util.StreamingUtf8JsonReader(context.Stream);
            var error = JsonErrorResponseUnmarshaller.GetInstance().Unmarshall(context, ref reader);
            var (general, code) = (service.BaseException, $"{service.BaseException.Namespace}.Model.{error.Code}");
            var type = general.Assembly.GetType(code) ?? general.Assembly.GetType(code + "Exception");
            return (AmazonServiceException)Activator.CreateInstance(
                type?.IsSubclassOf(general) == true ? type : general,
                error.Message, innerException, error.Type, error.Code, error.RequestId, statusCode)!;
        }
    }
}
