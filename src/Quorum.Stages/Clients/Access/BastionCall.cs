using System.Text;
using System.Text.Json.Nodes;
using Quorum.Access;
using Quorum.Infra.Components;

namespace Quorum.Clients.Access;

/// <summary>
/// One run of the bastion's script. It prints a head line and the first piece of its packed answer. The rest stays on
/// the bastion for half an hour, so that a piece whose answer was lost can be read again.
/// </summary>
/// <param name="Id">Each try has a new id, so that a late answer is not taken for the answer to the next try.</param>
/// <param name="Piece">Makes the call that reads the piece that begins at a given character.</param>
internal sealed record BastionCall(
    string Id, string What, TimeSpan Limit, DocumentCall First, Func<int, DocumentCall> Piece)
{
    private const int CommentCharacters = 100;

    /// <summary>This exceeds the script's connection timeout, so that a node that is gone is not asked twice.</summary>
    private const int PatienceSeconds = 6;

    public string Comment => string.Concat($"quorum {Id} {What}".Take(CommentCharacters));

    public static string NewId() => Guid.NewGuid().ToString("N");

    /// <param name="requests">Several plain requests, or one of any kind.</param>
    public static BastionCall Of(IReadOnlyList<BastionRequest> requests, SsmAccessOptions options)
    {
        var id = NewId();
        var first = requests[0];
        var limit = options.CommandTimeout + (first.Job?.Limit ?? TimeSpan.Zero);
        var body = PackOrder(requests, options);
        return new(id, Describe(requests), limit, Make("run", body, 0), from => Make("piece", "", from));

        DocumentCall Make(string action, string packed, int from)
        {
            (string, string)[] values =
                [("do", action), ("id", id), ("user", options.User ?? ""), ("body", packed), ("from", $"{from}")];

            // The document has the same script, with the password's parameter and the cluster's names fixed.
            if (options.Document is { } document) return DocumentCall.Of(document, values);

            (string, string)[] fixedInDocument =
                [("password", options.PasswordParameter ?? ""), ("ca", options.CaParameter ?? ""), ("zone", "")];
            var script = BastionScript.Text(first.Job?.Name, [.. values, .. fixedInDocument]);
            var timeout = $"{(int)limit.TotalSeconds}";
            return DocumentCall.Of("AWS-RunShellScript", [("commands", script), ("executionTimeout", timeout)]);
        }
    }

    private static string PackOrder(IReadOnlyList<BastionRequest> requests, SsmAccessOptions options)
    {
        var first = requests[0];
        var order = first.Job?.Order.DeepClone() ?? new JsonObject
        {
            ["requests"] = new JsonArray([.. requests.Select(request => request.ToJson())]),
            ["patience"] = first.WasLate ? 0 : PatienceSeconds,
        };
        order["node"] = first.Node;
        order["seconds"] = (int)options.CurlTimeout.TotalSeconds;

        return CurlScript.Pack(Encoding.UTF8.GetBytes(order.ToJsonString()));
    }

    private static string Describe(IReadOnlyList<BastionRequest> requests)
    {
        if (requests.Count == 1) return requests[0].Name;

        var names = string.Join(", ", requests.Select(request => request.Name));
        return $"{requests.Count} requests: {names}";
    }
}
