using System.Text.Json.Nodes;
using Quorum.Aws;
using static Quorum.Testing.PromiseBrokenException;

namespace Quorum.Stories.Real;

/// <summary>The samples that Application hands out, against real nodes.</summary>
internal static class ApplicationTests
{
    public static readonly ContainerTest Samples =
        new("samples", "an application indexes a document and finds it with its API key, in C#, Python and JavaScript", SamplesAsync);

    private static async Task<Sight> SamplesAsync(TestLab lab, CancellationToken cancellation)
    {
        await Programs.BuildAsync(lab, ["Application", "--application-name", "shop", "--login-key", "true"], [], cancellation);
        var folder = Path.Combine(lab.Root, "artifacts", "applications", "shop");
        var variables = await VariablesAsync(lab, "shop", cancellation);
        // Without the password, they can only use the key.
        variables.RemoveAll(variable => variable.Item1 == "ELASTICSEARCH_LOGIN");
        var seen = new List<string>();
        foreach (var (program, file) in new[] { ("dotnet", "hello.cs"), ("python3", "hello.py"), ("node", "hello.mjs") })
        {
            if (await Programs.WhyNotAsync(program) is not null)
            {
                seen.Add($"{file} was not run: {program} is not installed");
                continue;
            }
            using var run = Programs.Start(program, [Path.Combine(folder, file)], [.. variables, ("UseSharedCompilation", "false")]);
            var said = await Task.WhenAll(run.StandardOutput.ReadToEndAsync(cancellation), run.StandardError.ReadToEndAsync(cancellation));
            await run.WaitForExitAsync(cancellation);
            Require(run.ExitCode == 0 && said[0].Contains("hello from", StringComparison.Ordinal), $"{file}: {string.Concat(said)}");
            seen.Add($"{file} found its document");
        }
        return new(string.Join("; ", seen));
    }

    /// <summary>What ECS would give a task of the application now.</summary>
    internal static async Task<List<(string, string)>> VariablesAsync(TestLab lab, string application, CancellationToken cancellation)
    {
        var file = Path.Combine(lab.Root, "artifacts", "applications", application, "container.json");
        using var aws = new AwsClients(lab.Settings);
        var container = JsonNode.Parse(await File.ReadAllTextAsync(file, cancellation))!;
        var variables = container["environment"]!.AsArray().Select(each => ($"{each!["name"]}", $"{each["value"]}")).ToList();
        foreach (var secret in container["secrets"]!.AsArray())
        {
            var read = await aws.Ssm.GetParameterAsync(new() { Name = $"{secret!["valueFrom"]}", WithDecryption = true }, cancellation);
            variables.Add(($"{secret["name"]}", read.Parameter.Value));
        }
        return variables;
    }
}
