using System.Text.Json.Nodes;
using Quorum.LocalCloud.Containers;
using Quorum.LocalCloud.Tests.Host;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Tests.Ecs;

/// <summary>
/// Whoever reaches the port must not become root on this machine: the engine runs as root and does what a task definition says.
/// </summary>
public sealed class HostAccessTests
{
    /// <param name="path">WORLD is the folder of the embedded AWS.</param>
    [Theory]
    [InlineData("WORLD/../VICTIM")]
    [InlineData("WORLD/snapshots/../../VICTIM")]
    [InlineData("WORLD/volumes/es-a1/planted-link")]
    [InlineData("WORLD/volumes/es-b1")]
    [InlineData("WORLD/state")]
    [InlineData("WORLD")]
    [InlineData("WORLD/snapshots")] // replaced by a link
    [InlineData("/var/run/docker.sock")]
    [InlineData("/")]
    public async Task Task_MountingAFolderThatIsNotItsSlots_IsNotStarted(string path)
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1", "es-b1");
        var victim = Directory.CreateTempSubdirectory("quorum-victim-");
        var source = path.Replace("WORLD", ecs.Cloud.Folder).Replace("VICTIM", victim.Name);
        var isLink = path.EndsWith("link", StringComparison.Ordinal) || path.EndsWith("/snapshots", StringComparison.Ordinal);
        if (isLink) Folders.Link(source, victim.FullName);
        var definition = EcsFixture.Definition("f");
        definition.Volumes[0].Host.SourcePath = source;
        await ecs.CreateServiceAsync("es-a1", definition);
        var reason = (await ecs.StoppedAsync("es-a1")).Containers[0].Reason;
        Assert.StartsWith("CannotStartContainerError", reason);
        Assert.Contains($"'{source}'", reason);
        Assert.Empty(ecs.Runtime.Launches);
        if (isLink) Directory.Delete(source);
        victim.Delete();
    }

    [Fact]
    public async Task Container_OfTheProduct_GetsItsVolumeAndTheSharedSnapshots()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CompletedAsync("es-a1");
        var snapshots = Path.Combine(ecs.Cloud.Folder, "snapshots");
        var launch = Assert.Single(ecs.Runtime.Launches);
        IList<string> Binds(params IEnumerable<LaunchMount> mounts) =>
            ContainerSpec.For(
                launch with { Mounts = [.. mounts] }, "world", "network", hosts: new(), new HashSet<string>())
                .HostConfig!.Binds!;
        Assert.Equal(
            [$"{Path.Combine(ecs.Cloud.Folder, "volumes", "es-a1")}:/usr/share/elasticsearch/data", $"{snapshots}:/snapshots:ro"],
            Binds([.. launch.Mounts, new LaunchMount(snapshots, "/snapshots", true)]));
        Assert.Throws<UnauthorizedAccessException>(() => Binds(new LaunchMount("/etc", "/etc", false)));
    }

    [Fact]
    public async Task Containers_OfTwoCheckouts_ShareNoNameAndNoNetwork()
    {
        await using var ecs = await EcsFixture.StartAsync("es-a1");
        await ecs.CreateServiceAsync("es-a1");
        await ecs.CompletedAsync("es-a1");
        var launch = Assert.Single(ecs.Runtime.Launches);

        var one = ContainerSpec.For(launch, "one", "network-one", hosts: new(), new HashSet<string>());
        var other = ContainerSpec.For(launch, "other", "network-other", hosts: new(), new HashSet<string>());

        Assert.NotEqual(one.Name, other.Name);
        Assert.Equal("container:network-one", one.HostConfig!.NetworkMode);
    }

    /// <summary>Of the container, but for the modes, which are the task's.</summary>
    [Theory]
    [InlineData("privileged", "true")]
    [InlineData("linuxParameters", """{"capabilities":{"add":["SYS_ADMIN"]}}""")]
    [InlineData("linuxParameters", """{"devices":[{"hostPath":"/dev/sda"}]}""")]
    [InlineData("dockerSecurityOptions", """["apparmor:unconfined"]""")]
    [InlineData("volumesFrom", """[{"sourceContainer":"other"}]""")]
    [InlineData("mountPoints", """[{"sourceVolume":"data","containerPath":"/data:rshared"}]""")]
    [InlineData("pidMode", "\"host\"")]
    [InlineData("ipcMode", "\"host\"")]
    public async Task Container_AskingForMoreOfThisMachine_IsRefusedByName(string member, string value)
    {
        const string plain = """
            {
              "family": "f",
              "containerDefinitions":
                [{ "name": "e", "image": "r/e:1", "memory": 512, "privileged": false, "dockerSecurityOptions": ["no-new-privileges"] }],
              "volumes": [{ "name": "data", "host": { "sourcePath": "/var/lib/quorum/data" } }]
            }
            """;
        const string target = "AmazonEC2ContainerServiceV20141113.RegisterTaskDefinition";
        await using var cloud = await TestCloud.StartAsync();
        Assert.Equal(200, (await TestCloud.CallAsync(cloud.Http, target, plain)).Status);
        var greedy = JsonNode.Parse(plain)!;
        (member.EndsWith("Mode", StringComparison.Ordinal) ? greedy : greedy["containerDefinitions"]![0]!)[member] = JsonNode.Parse(value);
        var (status, answer) = await TestCloud.CallAsync(cloud.Http, target, greedy.ToJsonString());
        Assert.Equal(400, status);
        Assert.Contains(member == "mountPoints" ? "/data:rshared" : member, (string?)answer["message"]);
    }
}
