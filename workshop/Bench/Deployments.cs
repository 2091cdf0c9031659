using System.Text.RegularExpressions;

namespace Quorum.Bench;

/// <summary>A first, an unchanged and a changed deployment. The unchanged one stands beside what a team without a tool writes.</summary>
internal static partial class Deployments
{
    private const string Point = "6 simulated nodes";
    private const double UnchangedAim = 1.5, ChangedAim = 4;

    public static async Task RunAsync(Measurements bench)
    {
        await using var sandbox = new Sandbox(bench.Root, "simulated");
        var first = await DeployAsync(bench, sandbox, "Where a first Deploy's time goes");
        bench.Add(new(Point, "first `Deploy`", "s", [first]));
        await UnchangedAsync(bench, sandbox);
        List<double> changed = [];
        for (var run = 1; run <= bench.Runs; run++)
        {
            File.AppendAllText(Path.Combine(sandbox.ConfigFolder, "elasticsearch.yml"), $"\n# change {run}\n");
            changed.Add(await DeployAsync(bench, sandbox, "Where a changed Deploy's time goes"));
        }
        bench.Add(new(Point, "changed configuration", "s", changed) { Aim = ChangedAim });
    }

    private static async Task UnchangedAsync(Measurements bench, Sandbox sandbox)
    {
        const string what = "unchanged `Deploy`";
        var (script, whyNot) = await DeployScript.FindAsync(sandbox);
        List<double> ours = [], alone = [];
        // The first run of each fills its caches, and is not counted.
        await sandbox.BuildAsync("Deploy");
        if (script is not null) await script.RunAsync(update: false);
        for (var run = 0; run < bench.Runs; run++)
        {
            ours.Add(await DeployAsync(bench, sandbox, "Where an unchanged Deploy's time goes"));
            if (script is not null) alone.Add(await Measurements.SecondsAsync(() => script.RunAsync(update: false)));
        }
        bench.Add(new(Point, what, "s", ours, "a script", alone)
        {
            Aim = UnchangedAim,
            Skipped = whyNot,
        });
        if (script is null) return;
        var updating = await Measurements.SecondsAsync(() => script.RunAsync(update: true));
        bench.Add(new(Point, what, "s", ours, "with `update-service`", [updating]));
        await script.RemoveImageAsync();
    }

    private static async Task<double> DeployAsync(Measurements bench, Sandbox sandbox, string title)
    {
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

    /// <param name="update">Also what it takes to bring a change out; ECS finds that nothing is another than it was.</param>
    public async Task RunAsync(bool update)
    {
        var shell = sandbox.Shell;
        await shell.RunAsync(
            "docker", "build", "-q", "--force-rm", "--network", "none", "-t", Image, "--build-arg", $"BASE_IMAGE={baseImage}", context);
        await shell.RunAsync("docker", "push", "-q", Image);
        foreach (var service in update ? services : [])
            await shell.RunAsync("aws", "ecs", "update-service", "--cluster", cluster, "--service", service);
        await shell.RunAsync("aws", ["ecs", "wait", "services-stable", "--cluster", cluster, "--services", .. services]);
    }

    public Task RemoveImageAsync() => sandbox.Shell.RunAsync("docker", "rmi", "-f", Image);
}
