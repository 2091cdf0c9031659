namespace Quorum.Base.Clients.Access;

/// <summary>
/// Adds an empty body to write requests that have none. .NET would otherwise resend such a request when the connection closes before the
/// response.
/// </summary>
internal sealed class SendsWritesOnce : DelegatingHandler
{
    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var isWrite = request.Method != HttpMethod.Get && request.Method != HttpMethod.Head;
        if (isWrite) request.Content ??= new ByteArrayContent([]);

        return base.SendAsync(request, cancellationToken);
    }
}
