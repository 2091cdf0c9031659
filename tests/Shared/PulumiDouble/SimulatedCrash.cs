using System.Diagnostics;
using Quorum.Base.Clients.Aws;

namespace Quorum.PulumiDouble;

/// <summary>Kills this process right after the API call for the resource specified in <c>PULUMI_DOUBLE_DIES_AFTER</c>.</summary>
internal sealed class SimulatedCrash(LocalAccessKey key)
    : DelegatingHandler(new SigningHandler(key, Caller.Region, "quorum") { InnerHandler = new SocketsHttpHandler { UseProxy = false } })
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var answer = await base.SendAsync(request, cancellationToken);
        if (request.RequestUri!.Segments[^1] == Environment.GetEnvironmentVariable("PULUMI_DOUBLE_DIES_AFTER"))
            Process.GetCurrentProcess().Kill();
        return answer;
    }
}
