using System.Xml.Linq;
using Amazon.Runtime;
using Fields = System.Collections.Generic.IEnumerable<System.Collections.Generic.KeyValuePair<string, string>>;

namespace Quorum.Base.Clients.Aws;

/// <summary>One of AWS's Query APIs. Its calls throw the same exceptions as <see cref="QueryCall.ReadAsync"/>.</summary>
/// <param name="Service">The name for which requests are signed, and with which the service's IAM actions begin.</param>
/// <param name="Name">The service's name as it appears in error messages.</param>
internal sealed record QueryApi(string Service, string Name, string Version)
{
    public static readonly QueryApi AutoScaling = new(ScalingActivities.Service, "Auto Scaling", "2011-01-01");
    public static readonly QueryApi Ec2 = new("ec2", "EC2", "2016-11-15");
    public static readonly QueryApi Iam = new("iam", "IAM", "2010-05-08");
    public static readonly QueryApi LoadBalancing = new("elasticloadbalancing", "Elastic Load Balancing", "2015-12-01");
    public static readonly QueryApi Sns = new("sns", "SNS", "2010-03-31");

    /// <param name="http">A client that signs requests for <see cref="Service"/>.</param>
    /// <param name="result">The name of the element to return.</param>
    public async Task<XElement> CallAsync(HttpClient http, string action, Fields fields, string result, CancellationToken cancellation)
    {
        using var form = new FormUrlEncodedContent([new("Action", action), new("Version", Version), .. fields]);
        using var response = await http.PostAsync("", form, cancellation);
        return await QueryCall.ReadAsync(response, Name, result, cancellation);
    }

    /// <returns>Null if the service answers with one of the error codes in <paramref name="notFound"/>.</returns>
    public async Task<XElement?> FindAsync(
        HttpClient http, string action, Fields fields, string result, string[] notFound, CancellationToken cancellation)
    {
        try
        {
            return await CallAsync(http, action, fields, result, cancellation);
        }
        catch (AmazonServiceException missing) when (notFound.Contains(missing.ErrorCode))
        {
            return null;
        }
    }

    /// <summary>Returns the element named <paramref name="result"/> of each page.</summary>
    public Task<List<XElement>> PagesAsync(HttpClient http, string action, Fields fields, string result, CancellationToken cancellation) =>
        Pages.ReadAllAsync(
            token => CallAsync(http, action, token is null ? fields : [.. fields, new("NextToken", token)], result, cancellation),
            page => this == Ec2 ? QueryCall.Text(page, "nextToken") : QueryCall.Find(page, "NextToken")?.Value);
}
