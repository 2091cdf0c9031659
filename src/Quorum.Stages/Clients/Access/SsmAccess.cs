using System.IO.Compression;
using System.Text;
using System.Text.Json;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Clients.Access;
using Quorum.Foundation;

namespace Quorum.Access;

/// <param name="User">User of the cluster; null when it has no security.</param>
/// <param name="PasswordParameter">
/// Name of the SecureString with the user's password. The bastion reads it itself: a command's text is kept in SSM's history.
/// </param>
/// <param name="CaParameter">Name of the parameter with the CA, PEM; null for plain HTTP.</param>
public sealed record SsmAccessOptions(string? User, string? PasswordParameter, string? CaParameter)
{
    /// <summary>Document of the account that asks as <see cref="User"/> and nobody else; null: AWS-RunShellScript with a script that names
    /// the user.</summary>
    public string? Document { get; init; }

    /// <summary>Commands at a time. The account's limit is shared with others.</summary>
    public int Concurrency { get; init; } = 4;

    /// <summary>Limit for the request itself on the bastion; longer than any wait that Elasticsearch is asked for.</summary>
    public TimeSpan CurlTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Limit for the whole command.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(120);

    /// <summary>Largest answer, in bytes after decompression.</summary>
    public int MaxAnswerBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Shows a line to the person whose request is sent.</summary>
    internal Action<string>? Tell { get; init; }
}

/// <summary>
/// Reaches the private cluster with IAM alone: the bastion sends the requests, through RunCommand. Those that wait together share a
/// command. The answers come back compressed, in pieces that fit SSM's output limit. To callers this is an ordinary HTTP handler.
/// </summary>
public sealed class SsmAccess : HttpMessageHandler
{
    /// <summary>The script's exit code when the bastion sent no request, and the shell's when it lacks Python.</summary>
    private const int NothingSent = 3, NoSuchProgram = 127;

    private readonly IClock _clock;
    private readonly SsmAccessOptions _options;
    private readonly RunCommand _run;
    private readonly RequestQueue _queue;
    private bool _hasTold;

    /// <param name="bastion">
    /// Gives the instance that runs the SSM agent, Python and the AWS CLI and can reach the cluster; called before each command.
    /// </param>
    /// <param name="silent">Told of an instance that a command did not reach, so that another is taken next.</param>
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
                "Credentials do not go through the ssm access; the bastion reads them from their SSM parameter.");
        var asked = await BastionRequest.OfAsync(request, cancellationToken);
        if (asked.MakesAnApiKey) return BastionAnswer.KeyRefused.ToResponse(request);
        if (asked.Call is null && !Interlocked.Exchange(ref _hasTold, true))
            _options.Tell?.Invoke("Systems Manager keeps your requests and their answers, documents too, in its history for 30 days.");
        while (true)
        {
            var answer = await RepeatAsync(asked.IsRead, () => _queue.AskAsync(asked, cancellationToken), cancellationToken);
            if (!answer.IsLate) return answer.ToResponse(request);
            asked = asked with { WasLate = true };
        }
    }

    private async Task<IReadOnlyList<BastionAnswer>> SendAsync(IReadOnlyList<BastionRequest> requests, CancellationToken cancellation)
    {
        if (_queue.SendsSingly && requests is [var only])
        {
            var (output, body) = await ReadAsync(CurlScript.Call(only, _options), cancellation);
            return [new(body.Length, output.Status, output.ContentType) { Body = body }];
        }
        try
        {
            return Split((await ReadAsync(BastionCall.Of(requests, _options), cancellation)).Body, requests.Count);
        }
        catch (StageException refused) when (refused.InnerException is InvalidParametersException && _options.Document is not null)
        {
            // The document is that of an earlier release. Nothing was sent, so all are asked again.
            _queue.SendsSingly = true;
            return [.. requests.Select(_ => new BastionAnswer(0, Failure: "late"))];
        }
    }

    private static List<BastionAnswer> Split(byte[] all, int count)
    {
        var at = Array.IndexOf(all, (byte)'\n') + 1;
        var answers = new List<BastionAnswer>();
        foreach (var answer in JsonSerializer.Deserialize<List<BastionAnswer>>(all.AsSpan(0, at), JsonSerializerOptions.Web)!)
        {
            answers.Add(answer with { Body = all.AsMemory(at, answer.Length) });
            at += answer.Length;
        }
        return answers.Count == count ? answers : throw Damaged(null);
    }

    private async Task<(CurlOutput First, byte[] Body)> ReadAsync(BastionCall call, CancellationToken cancellation)
    {
        var first = await RunAsync(call, call.First, cancellation);
        if (CurlScript.Failure(first) is { } failure) throw failure;
        if (first.TotalCharacters > _options.MaxAnswerBytes)
            throw new HttpRequestException(
                HttpRequestError.ConfigurationLimitExceeded, $"the answer is larger than {_options.MaxAnswerBytes} bytes");
        var (text, size) = (new StringBuilder(first.Piece), first.Piece.Length);
        if (size == 0) throw Damaged(null);
        var starts = Enumerable.Range(1, (first.TotalCharacters - 1) / size).Select(piece => piece * size);
        foreach (var together in starts.Chunk(_options.Concurrency))
            foreach (var piece in await Task.WhenAll(together.Select(PieceAsync)))
                text.Append(piece);
        return text.Length == first.TotalCharacters ? (first, Unpack(text.ToString())) : throw Damaged(null);

        async Task<string> PieceAsync(int from)
        {
            try
            {
                // Reading a piece again is always safe.
                return (await RepeatAsync(true, () => RunAsync(call, call.Piece(from), cancellation), cancellation)).Piece;
            }
            catch (HttpRequestException lost)
            {
                // Whatever became of this command, the requests were sent.
                throw new HttpRequestException(HttpRequestError.ResponseEnded, $"a piece of the answer is missing: {lost.Message}");
            }
        }
    }

    private async Task<CurlOutput> RunAsync(BastionCall call, DocumentCall command, CancellationToken cancellation)
    {
        var output = await _run.RunAsync(command, call.Comment, call.Limit, cancellation);
        return output.Exit switch
        {
            0 => CurlOutput.Parse(output.Output, call.Id),
            NothingSent or NoSuchProgram => throw new HttpRequestException(
                HttpRequestError.ConnectionError,
                $"the bastion sent nothing: {output.Error.Trim()}; its role cannot read a parameter, or a tool is missing there"),
            _ => throw new HttpRequestException(HttpRequestError.ResponseEnded, $"the bastion's script failed: {output.Error.Trim()}"),
        };
    }

    /// <summary>Repeats a request that may have been carried out only if repeating it is harmless.</summary>
    private async Task<T> RepeatAsync<T>(bool mayRepeat, Func<Task<T>> attempt, CancellationToken cancellation)
    {
        for (var number = 1; ; number++)
        {
            try
            {
                return await attempt();
            }
            catch (HttpRequestException e) when (number < Attempts && mayRepeat && e.HttpRequestError == HttpRequestError.ResponseEnded)
            {
                await _clock.Delay(RetryPause * number, cancellation);
            }
        }
    }

    private const int Attempts = 3;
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
                if (body.Length + read > _options.MaxAnswerBytes)
                    throw new HttpRequestException(
                        HttpRequestError.ConfigurationLimitExceeded, $"the answer is larger than {_options.MaxAnswerBytes} bytes");
                body.Write(buffer, 0, read);
            }
            return body.ToArray();
        }
        catch (Exception e) when (e is FormatException or InvalidDataException)
        {
            throw Damaged(e);
        }
    }

    private const int BufferBytes = 64 * 1024;

    private static HttpRequestException Damaged(Exception? inner) =>
        new(HttpRequestError.ResponseEnded, "the answer came back damaged", inner);
}
