using System.Text.RegularExpressions;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>Checks that Quorum's least-privilege roles allow every request that its commands send.</summary>
internal static partial class RoleCommandTests
{
    public static readonly EndToEndTest EndToEndCase =
        new("role-commands", "the commands that use Quorum's own users get no 403, with a cluster/ to apply and to remove", RunAsync);

    private static readonly Dictionary<string, string> ClusterFiles = new()
    {
        ["settings.json"] = """{"persistent":{"search.max_buckets":20000}}""",
        ["slm/noon.yml"] = "{name: noon, schedule: '0 0 12 * * ?', repository: quorum}",
        ["ingest/tidy.yml"] = "processors: []",
        ["component-templates/part.yml"] = "template: {settings: {number_of_shards: 2}}",
        ["index-templates/plays.yml"] = "index_patterns: [plays-*]\ncomposed_of: [part]",
    };

    private static async Task<EndToEndResult> RunAsync(Lab lab)
    {
        await using var node = await UserRequests.OpenAsync(lab);
        node.CleanupPaths.Add("/sonnets");
        await node.MustSendAsync(UserRequests.Superuser, """PUT /sonnets/_doc/18?refresh {"line":1}""");
        var folder = Path.Combine(lab.Root, "cluster");
        foreach (var (path, text) in ClusterFiles) lab.Copy.Write($"cluster/{path}", text);

        string[] commands = ["Plan", "Deploy", "Status", "Verify", "Snapshot --snapshot-checksums", "RestoreDrill --drill-index sonnets"];
        try
        {
            foreach (var command in commands) await RunAsync(lab, command);
            await node.MustSendAsync(UserRequests.Superuser, "GET /_index_template/plays");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        await RunAsync(lab, "Deploy");
        var policy = await node.SendAsync(UserRequests.Superuser, "GET /_slm/policy/noon");
        Require(!policy.IsSuccess, "the snapshot policy noon was not removed");
        return new($"no refusal in {string.Join(", ", commands.Select(command => command.Split(' ')[0]))}");
    }

    // A command may report a denied request and still succeed, so checking its exit code is not enough.
    private static async Task RunAsync(Lab lab, string command)
    {
        var run = await lab.MustAsync(command);
        Require(!DenialPattern().IsMatch(run.Output), $"{command} met a refusal: {run.Output}");
    }

    [GeneratedRegex("unauthorized|security_exception")]
    private static partial Regex DenialPattern();
}
