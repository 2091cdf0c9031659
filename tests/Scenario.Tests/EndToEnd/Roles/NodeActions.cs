using Docker.DotNet;
using Docker.DotNet.Models;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd.Roles;

/// <summary>An Elasticsearch action, which is the smallest operation that a role can allow.</summary>
/// <param name="Privileges">The named privileges that grant it.</param>
internal sealed record NodeAction(string Name, bool IsClusterAction, IReadOnlyList<string> Privileges);

/// <summary>Lists every action that a cluster's nodes know, by running <c>ListActions.java</c> in their image.</summary>
internal static class NodeActions
{
    public const string Folder = "tests/Scenario.Tests/EndToEnd/Roles";

    /// <summary>Elasticsearch 8.19 has about 490 actions. A much lower count means that its JAR files were not found.</summary>
    private const int MinActions = 400;

    private const string Script = """
        echo "$SOURCE" > /tmp/ListActions.java
        exec jdk/bin/java -Xmx256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp 'lib/*:modules/x-pack-core/*' /tmp/ListActions.java
        """;

    public static async Task<IReadOnlyList<NodeAction>> ListAsync(Lab lab)
    {
        using var engine = new DockerClientBuilder().Build();
        var image = await ImageAsync(engine, lab);
        var source = await File.ReadAllTextAsync(Path.Combine(ProcessRun.Repository, Folder, "ListActions.java"));
        var (output, errors) = await RunAsync(engine, image, source, lab.Cancellation);

        var actions = output.Split('\n')
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is ["action", _, _, ..])
            .Select(words => new NodeAction(words[2], IsClusterAction: words[1] == "cluster", words[3..]))
            .ToList();
        Require(actions.Count >= MinActions, $"only {actions.Count} actions were found in the nodes' image: {errors}");
        return actions;
    }

    private static async Task<string> ImageAsync(DockerClient engine, Lab lab)
    {
        var tasks = await lab.TasksBySlotAsync();
        var task = tasks.Values.First().Split(' ')[0];
        var containers = await engine.Containers.ListContainersAsync(new ContainersListParameters(), lab.Cancellation);
        return containers.First(container => container.Labels!.Values.Contains(task)).ImageID;
    }

    private static async Task<(string Output, string Errors)> RunAsync(
        DockerClient engine, string image, string source, CancellationToken cancellation)
    {
        var createParameters = new CreateContainerParameters
        {
            Image = image,
            Hostname = "localhost",
            Entrypoint = ["bash", "-c", Script],
            Env = [$"SOURCE={source}"],
            HostConfig = new HostConfig { NetworkMode = "none", LogConfig = new LogConfig { Type = "json-file" } },
        };
        var container = await engine.Containers.CreateContainerAsync(createParameters, cancellation);
        try
        {
            await engine.Containers.StartContainerAsync(container.ID, new ContainerStartParameters(), cancellation);
            var logParameters = new ContainerLogsParameters { ShowStdout = true, ShowStderr = true, Follow = true };
            using var log = await engine.Containers.GetContainerLogsAsync(container.ID, logParameters, cancellation);
            return await log.ReadOutputToEndAsync(cancellation);
        }
        finally
        {
            var removeParameters = new ContainerRemoveParameters { Force = true };
            await engine.Containers.RemoveContainerAsync(container.ID, removeParameters, CancellationToken.None);
        }
    }
}
