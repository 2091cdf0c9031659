namespace Quorum.Clients.Access;

/// <summary>
/// .NET sends a request without a body again when its connection ends before the answer. An empty body stops that.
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
