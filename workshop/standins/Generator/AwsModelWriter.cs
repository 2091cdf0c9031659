using static Quorum.StandIns.Text;

namespace Quorum.StandIns;

/// <summary>Writes a service's model and exceptions as version 4 of the AWS SDK for .NET has them.</summary>
internal sealed class AwsModelWriter(Schema schema)
{
    private readonly string _service = schema.Of("service").Single().Name;
    private readonly Entry[] _calls = [.. schema.Of("call")];

    public string Write() => $$"""
        using System.Net;
        using System.Text.Json.Serialization;
        using Amazon.Runtime;
        using Amazon.StandIn.AwsJson;

        namespace Amazon.{{_service}}
        {
            public class Amazon{{_service}}Request : AmazonWebServiceRequest;

            {{Exception($"Amazon{_service}Exception", "AmazonServiceException")}}
        }

        namespace Amazon.{{_service}}.Model
        {
            {{Lines(_calls, call => Class($"{call.Name}Request : Amazon{_service}Request", call.Members))}}
            {{Lines(_calls, call => Class($"{call.Name}Response : AmazonWebServiceResponse", call.Results))}}
            {{Lines(schema.Of("type"), type => Class(type.Name, type.Members))}}
            {{Lines(schema.Of("exceptions").SelectMany(list => list.Members), item => Exception(item.Name, $"Amazon{_service}Exception"))}}
        }
        """;

    private static string Exception(string name, string baseName) => $$"""
        public class {{name}} : {{baseName}}
        {
            public {{name}}(string message) : base(message) { }

            public {{name}}(string message, Exception innerException,
                ErrorType errorType, string errorCode, string requestId, HttpStatusCode statusCode)
                : base(message, innerException, errorType, errorCode, requestId, statusCode) { }
        }
        """;

    private static string Class(string declaration, IEnumerable<Member> members) => $$"""
        public class {{declaration}}
        {
            {{Lines(members, Property)}}
        }
        """;

    private static string Property(Member member)
    {
        var attribute = member.Type == "Milliseconds" ? "[JsonConverter(typeof(MillisecondsConverter))]"
            : member.Wire is { } wire ? $"[JsonPropertyName(\"{wire}\")]"
            : "";
        var type = member.Type switch
        {
            "int" or "long" or "bool" or "double" or "DateTime" => $"{member.Type}?",
            "Milliseconds" => "DateTime?",
            "map" => "Dictionary<string, string>",
            "map<int>" => "Dictionary<string, int>",
            _ when member.IsList => $"List<{member.ItemType}>",
            _ => member.Type,
        };
        // A collection is null as everything else is, unless the program asked the SDK for the empty ones of version 3.
        var value = type.EndsWith(">") ? $" = AWSConfigs.InitializeCollections ? new {type}() : null;" : "";
        return $"{attribute} public {type} {member.Name} {{ get; set; }}{value}";
    }
}
