using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <param name="User">The Elasticsearch user, or null if the cluster has security disabled.</param>
/// <param name="PasswordParameter">The name of the SecureString parameter with the user's password. The bastion reads the password itself,
/// because SSM keeps the text of every command in its history.</param>
/// <param name="CaParameter">The name of the parameter with the CA in PEM format, or null for plain HTTP.</param>
internal sealed record SsmAccessOptions(string? User, string? PasswordParameter, string? CaParameter)
{
    /// <summary>
    /// The name of a restricted SSM document that sends requests as <see cref="User"/>. If null, Quorum sends its own script with
    /// AWS-RunShellScript.
    /// </summary>
    public string? Document { get; init; }

    /// <summary>The maximum number of concurrent SSM commands. Other tools share the account's limit.</summary>
    public int Concurrency { get; init; } = 4;

    /// <summary>The timeout of the HTTP request on the bastion. It must exceed any timeout that is passed to Elasticsearch.</summary>
    public TimeSpan CurlTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>The timeout of the entire SSM command.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>The maximum response size, in bytes after decompression.</summary>
    public int MaxAnswerBytes { get; init; } = 64 * 1024 * 1024;
}

/// <summary>
/// An HTTP handler that reaches the private cluster with only IAM credentials: SSM RunCommand makes the bastion send the requests.
/// Concurrent requests share one command. Responses are compressed and split into chunks that fit SSM's output limit.
/// </summary>
internal sealed class SsmAccess : HttpMessageHandler
{
    /// <summary>Exit codes on the bastion: 3 means that the script sent no request, and 127 that Python is missing.</summary>
    private const int NothingSentExitCode = 3, NoPythonExitCode = 127;

    private readonly IClock _clock;
    private readonly SsmAccessOptions _options;
    private readonly RunCommand _run;
    private readonly RequestQueue _queue;

    /// <param name="bastion">Called before each command. Returns an instance that can reach the cluster and has the SSM agent, Python and
    /// the AWS CLI.</param>
    /// <param name="silent">Called when a command does not reach an instance, so that the next command uses another instance.</param>
    public SsmAccess(
        IAmazonSimpleSystemsManagement ssm, Func<CancellationToken, Task<string>> bastion, SsmAccessOptions options, IClock clock,
        Action<string>? silent = null)
    {
        (_options, _clock) = (options, clock);
        _run = new RunCommand(ssm, bastion, silent ?? (_ => { }), clock);
        _queue = new RequestQueue(SendAsync, options.Concurrency, clock);
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A credentials header would end up in SSM's history.
        if (request.Headers.Authorization is not null)
            throw new InvalidOperationException(
                "A request through SSM RunCommand must not contain credentials, because AWS keeps a history of commands. "
                    + "Remove the Authorization header, and set User and PasswordParameter in SsmAccessOptions instead.");
        var bastionRequest = await BastionRequest.OfAsync(request, cancellationToken);
        if (bastionRequest.CreatesApiKey) return BastionResponse.ApiKeyRefused.ToResponse(request);
        while (true)
        {
            var answer =
                await RetryAsync(bastionRequest.IsRead, () => _queue.EnqueueAsync(bastionRequest, cancellationToken), cancellationToken);
            if (!answer.HasTimedOut) return answer.ToResponse(request);
            bastionRequest = bastionRequest with { IsRetryAfterTimeout = true };
        }
    }

    private async Task<IReadOnlyList<BastionResponse>> SendAsync(IReadOnlyList<BastionRequest> requests, CancellationToken cancellation)
    {
        if (_queue.IsBatchingDisabled && requests is [var only])
        {
            var (output, body) = await ReadAsync(CurlScript.Call(only, _options), cancellation);
            return [new(body.Length, output.Status, output.ContentType) { Body = body }];
        }
        try
        {
            return SplitResponses((await ReadAsync(BastionCall.Of(requests, _options), cancellation)).Body, requests.Count);
        }
        catch (StageException refused) when (refused.InnerException is InvalidParametersException && _options.Document is not null)
        {
            // The SSM document is from an earlier release and rejects batches. Nothing was sent, so retry each request separately.
            _queue.IsBatchingDisabled = true;
            return [.. requests.Select(_ => new BastionResponse(0, Failure: "late"))];
        }
    }

    private static List<BastionResponse> SplitResponses(byte[] all, int count)
    {
        var offset = Array.IndexOf(all, (byte)'\n') + 1;
        var answers = new List<BastionResponse>();
        foreach (var answer in JsonSerializer.Deserialize<List<BastionResponse>>(all.AsSpan(0, offset), JsonSerializerOptions.Web)!)
        {
            answers.Add(answer with { Body = all.AsMemory(offset, answer.Length) });
            offset += answer.Length;
        }
        return answers.Count == count ? answers : throw DamagedResponseError(null);
    }

    private async Task<(CurlOutput First, byte[] Body)> ReadAsync(BastionCall call, CancellationToken cancellation)
    {
        var first = await RunAsync(call, call.First, cancellation);
        if (CurlScript.Failure(first) is { } failure) throw failure;
        if (first.TotalCharacters > _options.MaxAnswerBytes) throw TooLargeError();
        var (text, size) = (new StringBuilder(first.Piece), first.Piece.Length);
        if (size == 0) throw DamagedResponseError(null);
        var chunkOffsets = Enumerable.Range(1, (first.TotalCharacters - 1) / size).Select(chunk => chunk * size);
        foreach (var batch in chunkOffsets.Chunk(_options.Concurrency))
            foreach (var chunk in await Task.WhenAll(batch.Select(ReadChunkAsync)))
                text.Append(chunk);
        return text.Length == first.TotalCharacters ? (first, Unpack(text.ToString())) : throw DamagedResponseError(null);

        async Task<string> ReadChunkAsync(int from)
        {
            try
            {
                // It is always safe to read a chunk of the response again.
                return (await RetryAsync(true, () => RunAsync(call, call.ForChunk(from), cancellation), cancellation)).Piece;
            }
            catch (HttpRequestException lost)
            {
                // Elasticsearch has already received the requests. Do not report a connection error, which would make callers resend them.
                throw new HttpRequestException(
                    HttpRequestError.ResponseEnded, $"the rest of the response could not be fetched from the bastion: {lost.Message}");
            }
        }
    }

    private async Task<CurlOutput> RunAsync(BastionCall call, DocumentCall command, CancellationToken cancellation)
    {
        var output = await _run.RunAsync(command, call.Comment, call.TimeLimit, cancellation);
        return output.ExitCode switch
        {
            0 => CurlOutput.Parse(output.Output, call.Id),
            NothingSentExitCode or NoPythonExitCode => throw new HttpRequestException(
                HttpRequestError.ConnectionError,
                $"the bastion sent no request: {output.Error.Trim()}; "
                    + "either the bastion's role cannot read an SSM parameter, or the bastion lacks a required tool"),
            _ => throw new HttpRequestException(HttpRequestError.ResponseEnded, $"the bastion's script failed: {output.Error.Trim()}"),
        };
    }

    /// <summary>Retries a request whose outcome is unknown, but only if the request is safe to repeat.</summary>
    private async Task<T> RetryAsync<T>(bool mayRetry, Func<Task<T>> attempt, CancellationToken cancellation)
    {
        for (var attemptNumber = 1; ; attemptNumber++)
        {
            try
            {
                return await attempt();
            }
            catch (HttpRequestException e)
                when (attemptNumber < MaxAttempts && mayRetry && e.HttpRequestError == HttpRequestError.ResponseEnded)
            {
                await _clock.Delay(RetryPause * attemptNumber, cancellation);
            }
        }
    }

    private const int MaxAttempts = 3;
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    private byte[] Unpack(string base64)
    {
        try
        {
            using var packed = new GZipStream(new MemoryStream(Convert.FromBase64String(base64)), CompressionMode.Decompress);
            using var body = new MemoryStream();
            var buffer = new byte[BufferBytes];
            int read;
            while ((read = packed.Read(buffer)) > 0)
            {
                if (body.Length + read > _options.MaxAnswerBytes) throw TooLargeError();
                body.Write(buffer, 0, read);
            }
            return body.ToArray();
        }
        catch (Exception e) when (e is FormatException or InvalidDataException)
        {
            throw DamagedResponseError(e);
        }
    }

    private const int BufferBytes = 64 * 1024;

    private HttpRequestException TooLargeError() =>
        new(HttpRequestError.ConfigurationLimitExceeded, $"the response is larger than {_options.MaxAnswerBytes} bytes");

    private static HttpRequestException DamagedResponseError(Exception? inner) =>
        new(HttpRequestError.ResponseEnded, "the response from the bastion is damaged", inner);
}
