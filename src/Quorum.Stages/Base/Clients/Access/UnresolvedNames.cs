namespace Quorum.Base.Clients.Access;

/// <summary>Reports a DNS failure with the same message for every operating system and access method.</summary>
internal sealed class UnresolvedNames : DelegatingHandler
{
    // No inner exception is attached, because callers show the innermost message.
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
