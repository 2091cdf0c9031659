using System.Text;
using System.Text.Json.Nodes;
using Quorum.Foundation;
using Quorum.Infra.Components;

namespace Quorum.Base.Clients.Access;

/// <summary>
/// One run of the script that sends HTTP requests from the bastion. SSM limits a command's output, so the script prints only a header line
/// and the first chunk of the compressed response. Further chunks can be read from the bastion for half an hour.
/// </summary>
/// <param name="Id">A new ID for each attempt, so that a late response is not mistaken for the response to a retry.</param>
/// <param name="ForChunk">Creates the call that reads the chunk at a given character offset.</param>
internal sealed record BastionCall(
    string Id, string Description, TimeSpan TimeLimit, DocumentCall First, Func<int, DocumentCall> ForChunk)
{
    private const int MaxCommentLength = 100;

    /// <summary>
    /// How long the bastion waits for a read request in a batch. Quorum resends a slower read in a later batch. The wait is longer than the
    /// connection timeout, so that an unreachable node is not mistaken for a slow one.
    /// </summary>
    private const int ReadTimeoutSeconds = 6;

    public string Comment => Words.Cut($"quorum {Id} {Description}", MaxCommentLength, mark: "");

    public static string NewId() => Guid.NewGuid().ToString("N");

    /// <param name="requests">The requests to send. A request that needs a secret or runs a job on the bastion must be sent alone.</param>
    public static BastionCall Of(IReadOnlyList<BastionRequest> requests, SsmAccessOptions options)
    {
        var id = NewId();
        var first = requests[0];
        var limit = options.CommandTimeout + (first.Job?.TimeLimit ?? TimeSpan.Zero);
        var body = PackPayload(requests, options);
        return new(id, Describe(requests), limit, Create("run", body, 0), offset => Create("piece", "", offset));

        DocumentCall Create(string action, string packed, int offset)
        {
            (string, string)[] values =
                [("do", action), ("id", id), ("user", options.User ?? ""), ("body", packed), ("from", $"{offset}")];

            // Quorum's own SSM document already contains the script and the cluster's settings, so pass only this call's values.
            if (options.Document is { } document) return DocumentCall.Of(document, values);

            (string, string)[] fixedInDocument =
                [("password", options.PasswordParameter ?? ""), ("ca", options.CaParameter ?? ""), ("zone", "")];
            var script = BastionScript.Text(first.Job?.Name, [.. values, .. fixedInDocument]);
            var timeout = $"{(int)limit.TotalSeconds}";
            return DocumentCall.Of("AWS-RunShellScript", [("commands", script), ("executionTimeout", timeout)]);
        }
    }

    private static string PackPayload(IReadOnlyList<BastionRequest> requests, SsmAccessOptions options)
    {
        var first = requests[0];
        var payload = first.Job?.Payload.DeepClone() ?? new JsonObject
        {
            ["requests"] = new JsonArray([.. requests.Select(request => request.ToJson())]),
            ["patience"] = first.IsRetryAfterTimeout ? 0 : ReadTimeoutSeconds,
        };
        payload["node"] = first.Node;
        payload["seconds"] = (int)options.CurlTimeout.TotalSeconds;

        return Gzip.Pack(Encoding.UTF8.GetBytes(payload.ToJsonString()));
    }

    private static string Describe(IReadOnlyList<BastionRequest> requests)
    {
        if (requests.Count == 1) return requests[0].Name;

        var names = string.Join(", ", requests.Select(request => request.Name));
        return $"{requests.Count} requests: {names}";
    }
}
