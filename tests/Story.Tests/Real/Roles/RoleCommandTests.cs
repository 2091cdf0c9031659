using System.Text.RegularExpressions;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real.Roles;

/// <summary>The narrow roles are wide enough: the commands that log in with them meet no refusal.</summary>
internal static partial class RoleCommandTests
{
    public static readonly ContainerTest Unrefused =
        new("role-commands", "the commands that use Quorum's own users get no 403, with a cluster/ to apply and to remove", RunAsync);

    private static readonly Dictionary<string, string> Declared = new()
    {
        ["settings.json"] = """{"persistent":{"search.max_buckets":20000}}""",
        ["slm/noon.yml"] = "{name: noon, schedule: '0 0 12 * * ?', repository: quorum}",
        ["ingest/tidy.yml"] = "processors: []",
        ["component-templates/part.yml"] = "template: {settings: {number_of_shards: 2}}",
        ["index-templates/plays.yml"] = "index_patterns: [plays-*]\ncomposed_of: [part]",
    };

    private static async Task<Sight> RunAsync(TestLab lab, CancellationToken cancellation)
    {
        await using var node = await RoleLab.OpenAsync(lab, cancellation);
        node.Leftovers.Add("/sonnets");
        await node.ReadAsync(RoleLab.Superuser, """PUT /sonnets/_doc/18?refresh {"line":1}""");
        var folder = Path.Combine(lab.Root, "cluster");
        foreach (var (path, text) in Declared)
        {
            var file = new FileInfo(Path.Combine(folder, path));
            file.Directory!.Create();
            await File.WriteAllTextAsync(file.FullName, text, cancellation);
        }

        string[] commands = ["Plan", "Deploy", "Status", "Verify", "Snapshot --snapshot-checksums", "RestoreDrill --drill-index sonnets"];
        try
        {
            foreach (var command in commands) await RunAsync(lab, command, cancellation);
            await node.ReadAsync(RoleLab.Superuser, "GET /_index_template/plays");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        await RunAsync(lab, "Deploy", cancellation);
        var policy = await node.SendAsync(RoleLab.Superuser, "GET /_slm/policy/noon");
        Require(!policy.IsSuccess, "the snapshot policy noon was not removed");
        return new($"no refusal in {string.Join(", ", commands.Select(command => command.Split(' ')[0]))}");
    }

    // A command may go on after a refusal and only mention it, so its exit code is not enough.
    private static async Task RunAsync(TestLab lab, string command, CancellationToken cancellation)
    {
        using var build = Programs.StartBuild(lab, command.Split(' '), []);
        var errors = build.StandardError.ReadToEndAsync(cancellation);
        var said = await build.StandardOutput.ReadToEndAsync(cancellation) + await errors;
        await build.WaitForExitAsync(cancellation);

        Require(build.ExitCode == 0 && !Refusal().IsMatch(said), $"{command} ended with {build.ExitCode}: {said}");
    }

    [GeneratedRegex("unauthorized|security_exception")]
    private static partial Regex Refusal();
}
