using System.Text;

namespace Quorum.Scenarios.EndToEnd.Parity;

/// <summary>Sends raw requests to a real or simulated node, bypassing Quorum's client.</summary>
/// <param name="http">A client that trusts the node's certificate and adds no credentials.</param>
internal sealed class RawNodeClient(HttpMessageInvoker http, Uri address)
{
    private string _lastScrollId = "";

    public async Task<NodeResponse> SendAsync(Request request, string? authorization, CancellationToken cancellation)
    {
        using var message = new HttpRequestMessage(new(request.Method), new Uri(address, request.Target));
        if (authorization is not null) message.Headers.TryAddWithoutValidation("Authorization", authorization);
        if (request.RunAs is not null) message.Headers.TryAddWithoutValidation("es-security-runas-user", request.RunAs);
        if (request.Body is not null)
        {
            var body = request.Body.Replace(Request.ScrollIdPlaceholder, _lastScrollId, StringComparison.Ordinal);
            message.Content = new StringContent(body, Encoding.UTF8, "application/json");
        }

        using var response = await http.SendAsync(message, cancellation);
        var text = await response.Content.ReadAsStringAsync(cancellation);
        var answer = new NodeResponse((int)response.StatusCode, text, $"{response.Headers.Warning}");

        _lastScrollId = answer.Field("_scroll_id")?.ToString() ?? _lastScrollId;
        return answer;
    }
}
