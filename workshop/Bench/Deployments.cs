using System.Text.RegularExpressions;

namespace Quorum.Bench;

/// <summary>Compares a deployment that changes nothing with the script that a team without a tool writes.</summary>
internal static partial class Deployments
{
    private const string Point = "6 simulated nodes";
    private const double UnchangedAim = 1.5;

    public static async Task RunAsync(Measurements bench)
    {
        await using var sandbox = new Sandbox(bench.Root);
        await sandbox.BuildAsync("Deploy");
        var (script, whyNot) = await DeployScript.FindAsync(sandbox);
        List<double> ours = [], alone = [];
        // The first run of each fills its caches, and is not counted.
        await sandbox.BuildAsync("Deploy");
        if (script is not null) await script.RunAsync();
        for (var run = 0; run < bench.Runs; run++)
        {
            ours.Add(await DeployAsync(bench, sandbox));
            if (script is not null) alone.Add(await Measurements.SecondsAsync(script.RunAsync));
        }
        bench.Add(new(Point, "unchanged `Deploy`", "s", ours, "a script", alone)
        {
            Aim = UnchangedAim,
            Skipped = whyNot,
        });
        if (script is not null) await script.RemoveImageAsync();
    }

    private static async Task<double> DeployAsync(Measurements bench, Sandbox sandbox)
    {
        const string title = "Where an unchanged Deploy's time goes";
        var said = "";
        var seconds = await Measurements.SecondsAsync(async () => said = await sandbox.BuildAsync("Deploy"));
        bench.Texts[title] = string.Join('\n', said.Split('\n').Where(line => StageLine().IsMatch(line)).Select(line => line.TrimEnd()));
        return seconds;
    }

    [GeneratedRegex(@"^\w+ +(Changed|Unchanged) ")]
    private static partial Regex StageLine();
}

/// <summary>docker build, docker push, aws ecs wait, against the same embedded AWS.</summary>
internal sealed class DeployScript(Sandbox sandbox, string baseImage, string context, string cluster, IReadOnlyList<string> services)
{
    private const string Repository = "bench/script";

    private string Image => $"127.0.0.1:{sandbox.Port}/{Repository}:latest";

    /// <summary>Looks for the programs and a base image, makes the repository and logs in once: that is not measured.</summary>
    /// <returns>No script, and why, when it cannot run here.</returns>
    public static async Task<(DeployScript? Script, string WhyNot)> FindAsync(Sandbox sandbox)
    {
        var shell = sandbox.Shell;
        if (await shell.WhyNotAsync("aws", "--version") is { } missing) return (null, missing);
        var (image, whyNot) = await BaseImage.FindAsync(shell);
        if (image is null) return (null, whyNot);
        var context = await sandbox.CopyContextAsync();
        await shell.RunAsync("aws", "ecr", "create-repository", "--repository-name", Repository);
        // The token goes from one program to the other and is never an argument.
        await shell.RunAsync(
            "sh", "-c", $"aws ecr get-login-password | docker login --username AWS --password-stdin 127.0.0.1:{sandbox.Port}");
        var cluster = (await shell.RunAsync("aws", "ecs", "list-clusters", "--output", "text", "--query", "clusterArns[0]")).Trim();
        var services = await shell.RunAsync(
            "aws", "ecs", "list-services", "--cluster", cluster, "--output", "text", "--query", "serviceArns");
        return (new(sandbox, image.Name, context, cluster, services.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)), "");
    }

    public async Task RunAsync()
    {
        var shell = sandbox.Shell;
        await shell.RunAsync(
            "docker", "build", "-q", "--force-rm", "--network", "none", "-t", Image, "--build-arg", $"BASE_IMAGE={baseImage}", context);
        await shell.RunAsync("docker", "push", "-q", Image);
        await shell.RunAsync("aws", ["ecs", "wait", "services-stable", "--cluster", cluster, "--services", .. services]);
    }

    public Task RemoveImageAsync() => sandbox.Shell.RunAsync("docker", "rmi", "-f", Image);
}
