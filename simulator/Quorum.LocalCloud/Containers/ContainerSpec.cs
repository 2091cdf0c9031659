using System.Net;
using Docker.DotNet.Models;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Containers;

/// <summary>Turns a task launch into what the ECS agent would ask the engine for. Pure.</summary>
internal static class ContainerSpec
{
    public const string WorldLabel = "quorum.world", TaskLabel = "quorum.task", SlotLabel = "quorum.slot";

    private const string ReadinessSetting = "readiness.port";

    // Linux's RLIMIT_ numbers.
    private static readonly string[] UlimitNames =
    [
        "cpu", "fsize", "data", "stack", "core", "rss", "nproc", "nofile", "memlock", "as", "locks", "sigpending", "msgqueue", "nice",
        "rtprio", "rttime",
    ];

    /// <param name="world">Identity of this embedded AWS (a hash of its folder): another checkout's containers are never touched.</param>
    /// <param name="network">The container whose network stands in for the instance's.</param>
    /// <param name="hosts">The file with the names of the private zone.</param>
    public static CreateContainerParameters For(
        TaskLaunch launch,
        string world,
        string network,
        Mount hosts,
        IReadOnlySet<string> forbiddenUlimits)
    {
        var mounts = launch.Mounts.Where(mount => launch.VolumePath is not null)
            .Select(mount => $"{launch.HostFolder(mount)}:{mount.ContainerPath}{(mount.ReadOnly ? ":ro" : "")}");
        return new CreateContainerParameters
        {
            // Two checkouts draw the same task ids, and may share an engine.
            Name = $"{NameOf(launch.TaskArn, launch.Family)}-{world}",
            Image = launch.Image,
            Env =
            [
                .. launch
                    .Environment.Concat(launch.Secrets)
                    .OrderBy(pair => pair.Key, StringComparer.Ordinal)
                    .Select(pair => $"{pair.Key}={(pair.Key == ReadinessSetting ? ReadinessPort(launch.Address) : pair.Value)}"),
                // On Fargate each task has a network of its own. Here two Kibanas would meet on one port.
                .. launch.FargatePort is null ? [] : new[] { $"SERVER_HOST={launch.Address}" },
            ],
            Cmd = launch.Command.Count > 0 ? [.. launch.Command] : null!, // null: the image's own
            Entrypoint = launch.EntryPoint.Count > 0 ? [.. launch.EntryPoint] : null!,
            Labels = new Dictionary<string, string> { [WorldLabel] = world, [TaskLabel] = launch.TaskArn, [SlotLabel] = launch.Slot },
            Healthcheck = launch.HealthCheck is { } check
                ? new HealthcheckConfig
                {
                    Test = [.. check.Command],
                    Interval = check.Interval,
                    Timeout = check.Timeout,
                    Retries = check.Retries,
                    StartPeriod = check.StartPeriod,
                }
                : null,
            HostConfig = new HostConfig
            {
                NetworkMode = $"container:{network}",
                Mounts = [hosts],
                Binds = [.. mounts],
                // Memory stays unlimited: on one machine many "instances" share what there is.
                CPUShares = launch.CpuUnits,
                SecurityOpt = [.. launch.SecurityOptions],
                Ulimits =
                [
                    .. launch
                        .Ulimits.Where(limit => !forbiddenUlimits.Contains(limit.Name))
                        .Select(limit => new Ulimit { Name = limit.Name, Soft = limit.Soft, Hard = limit.Hard }),
                ],
                RestartPolicy = new RestartPolicy { Name = RestartPolicyKind.No },
            },
        };
    }

    /// <summary>
    /// Elasticsearch opens its readiness port on every address of the machine, and here the slots share one: each gets a port of its own,
    /// below those that the kernel gives out.
    /// </summary>
    public static int ReadinessPort(string address)
    {
        const int first = 12_000, folders = 200, slots = 100;
        var bytes = IPAddress.Parse(address).GetAddressBytes();
        return first + (bytes[1] * 256 + bytes[2]) % folders * slots + bytes[3] % slots;
    }

    /// <summary>As the agent names containers: family, then what makes it unique.</summary>
    public static string NameOf(string taskArn, string family) => $"ecs-{family}-{taskArn[(taskArn.LastIndexOf('/') + 1)..]}";

    /// <summary>The limit that the machine does not allow to raise, from "error setting rlimit type 8: operation not permitted".</summary>
    public static string? ForbiddenUlimit(string error, TaskLaunch launch)
    {
        const string marker = "rlimit type ";
        var at = error.IndexOf(marker, StringComparison.Ordinal);
        if (at < 0) return null;
        var number = new string([.. error[(at + marker.Length)..].TakeWhile(char.IsAsciiDigit)]);
        var name = int.TryParse(number, out var index) ? UlimitNames.ElementAtOrDefault(index) : null;
        return launch.Ulimits.Any(limit => limit.Name == name) ? name : null;
    }
}
