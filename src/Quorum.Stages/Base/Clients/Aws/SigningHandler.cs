using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Signing;

namespace Quorum.Base.Clients.Aws;

/// <summary>Signs what no SDK client sends, with AWS's version 4.</summary>
internal sealed class SigningHandler(AWSCredentials key, string region, string service) : DelegatingHandler
{
    private static readonly string[] WrongTimeErrors = ["Signature expired", "Signature not yet current", "RequestExpired"];

    /// <summary>Signs the request again with AWS's time if this machine's clock is wrong, as the SDK does for its own calls.</summary>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await SendSignedAsync(request, time: null, cancellationToken);
        if (response.IsSuccessStatusCode || response.Headers.Date is not { } awsTime) return response;

        var error = await response.Content.ReadAsStringAsync(cancellationToken);
        if (!WrongTimeErrors.Any(error.Contains)) return response;

        response.Dispose();
        return await SendSignedAsync(request, awsTime.UtcDateTime, cancellationToken);
    }

    private async Task<HttpResponseMessage> SendSignedAsync(HttpRequestMessage request, DateTime? time, CancellationToken cancellationToken)
    {
        var endpoint = RegionEndpoint.GetBySystemName(region);
        var parameters = new AWSSigV4Parameters { Credentials = key, Region = endpoint, Service = service, SignedAt = time };

        // The transport belongs to this handler, so the SDK's handler must not dispose of it.
        using var signer = new HttpMessageInvoker(new SigV4SigningHandler(parameters, InnerHandler), disposeHandler: false);
        return await signer.SendAsync(request, cancellationToken);
    }
}
