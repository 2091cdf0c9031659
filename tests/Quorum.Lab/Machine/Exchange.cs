using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Quorum.Foundation;

namespace Quorum.Testing.Machine;

/// <summary>Passes one HTTP request to a server in this process, and returns the response.</summary>
internal sealed class Exchange : IHttpRequestLifetimeFeature
{
    private bool _isAborted;

    public CancellationToken RequestAborted { get; set; }

    public void Abort() => _isAborted = true;

    /// <exception cref="HttpRequestException">The server has cut the connection.</exception>
    public static async Task<HttpResponseMessage> RunAsync(
        HttpRequestMessage request, byte[] body, Func<IFeatureCollection, Task> serve, CancellationToken cancellation)
    {
        // The server is not part of the runner, and must keep running if the runner is killed.
        Runner.Current = null;
        Invocation.Current = null;

        using var responseStream = new MemoryStream();
        var exchange = new Exchange { RequestAborted = cancellation };
        var answer = new HttpResponseFeature();
        var answerBody = new StreamResponseBodyFeature(responseStream);
        var features = new FeatureCollection();
        features.Set<IHttpRequestFeature>(ToRequestFeature(request, body));
        features.Set<IHttpResponseFeature>(answer);
        features.Set<IHttpResponseBodyFeature>(answerBody);
        features.Set<IHttpRequestLifetimeFeature>(exchange);

        await serve(features);
        await answerBody.CompleteAsync();

        cancellation.ThrowIfCancellationRequested();
        if (exchange._isAborted) throw new HttpRequestException(HttpRequestError.ResponseEnded, "Connection reset");

        return ToResponse(request, answer, responseStream.ToArray());
    }

    private static HttpRequestFeature ToRequestFeature(HttpRequestMessage request, byte[] body)
    {
        var uri = request.RequestUri!;
        var received = new HttpRequestFeature
        {
            Protocol = HttpProtocol.Http11,
            Scheme = uri.Scheme,
            Method = request.Method.Method,
            Path = PathString.FromUriComponent(uri.AbsolutePath).Value!,
            QueryString = uri.Query,
            RawTarget = uri.PathAndQuery,
            Body = new MemoryStream(body),
        };
        received.Headers.Host = uri.Authority;
        foreach (var (name, values) in request.Headers.NonValidated) received.Headers[name] = $"{values}";
        if (request.Content is null) return received;

        foreach (var (name, values) in request.Content.Headers.NonValidated) received.Headers[name] = $"{values}";
        received.Headers.ContentLength = body.Length;
        return received;
    }

    private static HttpResponseMessage ToResponse(HttpRequestMessage request, HttpResponseFeature answer, byte[] body)
    {
        var response = new HttpResponseMessage((HttpStatusCode)answer.StatusCode)
        {
            RequestMessage = request,
            Content = new ByteArrayContent(body),
        };
        foreach (var (name, values) in answer.Headers)
        {
            IEnumerable<string?> headerValues = values;
            if (!response.Headers.TryAddWithoutValidation(name, headerValues))
                response.Content.Headers.TryAddWithoutValidation(name, headerValues);
        }
        return response;
    }
}
