using System.Net.Http.Headers;
using System.Text;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

internal sealed class CredentialsHandler : DelegatingHandler
{
    private readonly AuthenticationHeaderValue _header;

    internal CredentialsHandler(ClusterCredentials credentials, Redaction redaction)
    {
        redaction.AddCredentials(credentials.User, credentials.Password);
        var pair = Encoding.UTF8.GetBytes($"{credentials.User}:{credentials.Password}");
        _header = new("Basic", Convert.ToBase64String(pair));
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Headers.Authorization = _header;
        if (request.Content is { } content && request.Options.TryGetValue(SecretInBody.Key, out var secret))
        {
            var body = await content.ReadAsStringAsync(cancellationToken);
            request.Content = new ByteArrayContent(
                Encoding.UTF8.GetBytes(body.Replace(SecretInBody.Placeholder, secret.Value, StringComparison.Ordinal)))
            {
                Headers = { ContentType = content.Headers.ContentType },
            };
        }
        return await base.SendAsync(request, cancellationToken);
    }
}
