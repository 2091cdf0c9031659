namespace Quorum.Clients.Access;

/// <summary>Reports an unresolved name in the same words on every system and on every way to the cluster.</summary>
internal sealed class UnresolvedNames : DelegatingHandler
{
    // It has no inner exception, because callers show the innermost message.
    public static HttpRequestException Failure(Uri node, string where) =>
        new(HttpRequestError.NameResolutionError, $"{node.Host} does not resolve {where}");

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        try
        {
            return await base.SendAsync(request, cancellationToken);
        }
        catch (HttpRequestException failure) when (failure.HttpRequestError == HttpRequestError.NameResolutionError)
        {
            throw Failure(request.RequestUri!, "on this machine");
        }
    }
}
