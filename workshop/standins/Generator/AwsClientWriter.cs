using static Quorum.StandIns.Text;

namespace Quorum.StandIns;

/// <summary>Writes a service's client and constants as version 4 of the AWS SDK for .NET has them.</summary>
internal sealed class AwsClientWriter(Schema schema)
{
    private readonly Entry _service = schema.Of("service").Single();
    private readonly Entry[] _calls = [.. schema.Of("call")];

    private string Name => _service.Name;

    public string Write() => $$"""
        using Amazon.{{Name}}.Model;
        using Amazon.Runtime;
        using Amazon.Runtime.Endpoints;
        using Amazon.Runtime.Internal;
        using Amazon.StandIn.AwsJson;
        using Amazon.Util.Internal;

        namespace Amazon.{{Name}};

        public interface IAmazon{{Name}} : IAmazonService, IDisposable
        {
            {{Lines(_calls, call => $"{Signature(call)};")}}

            static ClientConfig IAmazonService.CreateDefaultClientConfig() => new Amazon{{Name}}Config();

            static IAmazonService IAmazonService.CreateDefaultServiceClient(AWSCredentials credentials, ClientConfig config) =>
                new Amazon{{Name}}Client(credentials, (Amazon{{Name}}Config)config);
        }

        /// <summary>AWSSDK.Core's credentials, SigV4 signing, retries and endpoints, with AWS JSON 1.1 on the wire.</summary>
        public class Amazon{{Name}}Client : AmazonServiceClient, IAmazon{{Name}}
        {
            internal static readonly AwsJsonService Service = new(
                {{string.Join(", ", _service.Members.Select(member => $"{member.Name}: \"{member.Wire}\""))}},
                BaseException: typeof(Amazon{{Name}}Exception));

            public Amazon{{Name}}Client(Amazon{{Name}}Config config) : base(config) { }

            public Amazon{{Name}}Client(AWSCredentials credentials, Amazon{{Name}}Config clientConfig)
                : base(credentials, clientConfig) { }

            public Amazon{{Name}}Client(string awsAccessKeyId, string awsSecretAccessKey, Amazon{{Name}}Config clientConfig)
                : base(awsAccessKeyId, awsSecretAccessKey, clientConfig) { }

            {{Lines(_calls, Operation)}}

            protected override IServiceMetadata ServiceMetadata => Service;

            protected override void CustomizeRuntimePipeline(RuntimePipeline pipeline) => Service.Customize(pipeline);

            private System.Threading.Tasks.Task<T> CallAsync<T>(AmazonWebServiceRequest request, CancellationToken cancellationToken)
                where T : AmazonWebServiceResponse, new() => InvokeAsync<T>(request, Service.Call<T>(), cancellationToken);
        }

        public class Amazon{{Name}}Config : ClientConfig
        {
            public Amazon{{Name}}Config() : base(AwsJsonService.Defaults) =>
                Amazon{{Name}}Client.Service.Configure(this);

            public override string RegionEndpointServiceName => Amazon{{Name}}Client.Service.EndpointPrefix;

            public override string ServiceVersion => Amazon{{Name}}Client.Service.ApiVersion;

            public override string UserAgent => InternalSDKUtils.BuildUserAgentString("{{Name}}", "4.0");

            public override Endpoint DetermineServiceOperationEndpoint(ServiceOperationEndpointParameters parameters) =>
                Amazon{{Name}}Client.Service.Endpoint(this, parameters.AlternateEndpoint);
        }

        {{Lines(schema.Of("enum"), Constants)}}
        """;

    private static string Operation(Entry call) =>
        $"public virtual {Signature(call)} => CallAsync<{call.Name}Response>(request, cancellationToken);";

    private static string Signature(Entry call) =>
        $"System.Threading.Tasks.Task<{call.Name}Response> {call.Name}Async(" +
        $"{call.Name}Request request, CancellationToken cancellationToken = default)";

    private static string Constants(Entry type) => $$"""
        public class {{type.Name}} : ConstantClass
        {
            {{Lines(type.Members, value => $"public static readonly {type.Name} {value.Name} = new(\"{value.Wire ?? value.Name}\");")}}

            public {{type.Name}}(string value) : base(value) { }

            public static {{type.Name}} FindValue(string value) => FindValue<{{type.Name}}>(value);

            public static implicit operator {{type.Name}}(string value) => FindValue(value);
        }

        """;
}
