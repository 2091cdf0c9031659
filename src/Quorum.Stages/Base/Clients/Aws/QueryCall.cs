using System.Xml;
using System.Xml.Linq;
using Amazon.Runtime;

namespace Quorum.Base.Clients.Aws;

/// <summary>Reads the XML of AWS services that Quorum calls directly, because a NuGet feed may lack their SDK packages.</summary>
internal static class QueryCall
{
    /// <param name="service">The service's name as it appears in error messages.</param>
    /// <param name="resultElement">The name of the element to return.</param>
    /// <exception cref="AmazonServiceException">The service refused the call.</exception>
    /// <exception cref="AmazonClientException">The response did not come from the service.</exception>
    public static async Task<XElement> ReadAsync(
        HttpResponseMessage response, string service, string resultElement, CancellationToken cancellation)
    {
        var answer = Parse(await response.Content.ReadAsStringAsync(cancellation));

        var error = Find(answer, "Error");
        if (error is not null)
            throw new AmazonServiceException(Find(error, "Message")?.Value)
            {
                ErrorCode = Find(error, "Code")?.Value,
                StatusCode = response.StatusCode,
            };

        // The response may not come from AWS. A proxy, for example, returns its own error page.
        return Find(answer, resultElement)
            ?? throw new AmazonClientException(
                $"the response (HTTP {(int)response.StatusCode}) is not from {service}; a proxy may have intercepted the request");
    }

    public static XElement? Find(XElement? parent, string name) =>
        parent?.DescendantsAndSelf().FirstOrDefault(element => element.Name.LocalName == name);

    /// <summary>Returns the text of a direct child, or null when it is missing or empty.</summary>
    public static string? Text(XElement? parent, string name) =>
        parent?.Element(parent.Name.Namespace + name)?.Value is [_, ..] text ? text : null;

    private static XElement? Parse(string text)
    {
        try
        {
            return XElement.Parse(text);
        }
        catch (XmlException)
        {
            return null;
        }
    }
}
