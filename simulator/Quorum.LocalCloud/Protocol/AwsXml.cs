using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Microsoft.Extensions.Primitives;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Protocol;

/// <summary>The query protocol of EC2, Auto Scaling and STS: flat form fields in, XML out.</summary>
internal static class AwsXml
{
    public const string Ec2 = "2016-11-15", Sts = "2011-06-15", AutoScaling = "2011-01-01", Sns = "2010-03-31", Balancing = "2015-12-01";
    public const string Iam = "2010-05-08";

    /// <summary><c>Filter.1.Name=x</c> becomes <c>{"Filter":{"1":{"Name":"x"}}}</c>.</summary>
    public static JsonObject Read(Dictionary<string, StringValues> fields)
    {
        var body = new JsonObject();
        foreach (var (path, value) in fields)
        {
            var (at, parts) = (body, path.Split('.'));
            foreach (var part in parts[..^1])
            {
                if (at[part] is not JsonObject below) at[part] = below = [];
                at = below;
            }
            at[parts[^1]] = value.ToString();
        }
        return body;
    }

    /// <param name="answer">Members of the result; a list becomes <c>item</c> elements for EC2, and else <c>member</c> elements.</param>
    public static byte[] Answer(string version, string action, string requestId, object? answer)
    {
        if (answer is byte[] body) return body;
        if (answer is XElement whole) return Bytes(whole);

        XNamespace name = version switch
        {
            Ec2 => $"http://ec2.amazonaws.com/doc/{Ec2}/",
            AutoScaling => $"http://autoscaling.amazonaws.com/doc/{AutoScaling}/",
            Balancing => $"http://elasticloadbalancing.amazonaws.com/doc/{Balancing}/",
            Iam => $"https://iam.amazonaws.com/doc/{Iam}/",
            Sns => $"http://sns.amazonaws.com/doc/{Sns}/",
            _ => $"https://sts.amazonaws.com/doc/{Sts}/",
        };
        var members = Elements(name + (version == Ec2 ? "item" : "member"), JsonSerializer.SerializeToNode(answer, HostJson.Wire));
        return Bytes(new XElement(name + $"{action}Response", version == Ec2
            ? new object?[] { new XElement(name + "requestId", requestId), members }
            : [
                new XElement(name + $"{action}Result", members),
                new XElement(name + "ResponseMetadata", new XElement(name + "RequestId", requestId)),
            ]));
    }

    public static byte[] Error(string version, string requestId, AwsException error)
    {
        var (code, message) = (new XElement("Code", error.Code), new XElement("Message", error.Message));
        if (version == RestCall.S3) return Bytes(new("Error", code, message));

        return Bytes(version == Ec2
            ? new XElement("Response", new XElement("Errors", new XElement("Error", code, message)), new XElement("RequestID", requestId))
            : new XElement(
                "ErrorResponse",
                new XElement("Error", new XElement("Type", "Sender"), code, message), new XElement("RequestId", requestId)));
    }

    private static object? Elements(XName entry, JsonNode? node) => node switch
    {
        JsonObject members => members.Select(member => new XElement(entry.Namespace + member.Key, Elements(entry, member.Value))),
        JsonArray items => items.Select(item => new XElement(entry, Elements(entry, item))),
        _ => node?.ToString(),
    };

    private static byte[] Bytes(XElement root) =>
        System.Text.Encoding.UTF8.GetBytes("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n" + root.ToString(SaveOptions.DisableFormatting));
}
