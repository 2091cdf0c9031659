using System.Globalization;
using Quorum.LocalCloud.Faults;
using Quorum.LocalCloud.Foundation;

namespace Quorum.LocalCloud.Containers;

/// <summary>
/// Cuts a node off from the others: the packet filter of their network drops what goes to and from its transport port, and, by its
/// control group, what it sends to theirs (all nodes' outgoing connections come from 127.0.0.1, so the address does not tell them apart).
/// </summary>
internal sealed class NetworkCut(ContainerNetwork network)
{
    private const string TransportPort = "9300", NetClass = "/sys/fs/cgroup/net_cls";
    private const int FirstClass = 0x51_0000;

    // Chain names have at most 28 characters.
    private static string Chain(string slot) => $"QRM-{slot}";

    public async Task CutAsync(string slot, string address, IReadOnlyList<int> processes, CancellationToken cancellation)
    {
        if (await IptablesAsync(cancellation) is not { } iptables)
            throw new RefusedException("isolating a node needs root, iptables and a Docker engine that runs on this Linux machine");
        var group = await GroupMatchAsync(slot, processes, cancellation);
        var chain = Chain(slot);
        string[][] rules =
        [
            ["-N", chain],
            ["-A", chain, "-p", "tcp", "-s", address, "--sport", TransportPort, "-j", "DROP"],
            ["-A", chain, "-p", "tcp", "-d", address, "--dport", TransportPort, "-j", "DROP"],
            ["-A", chain, "-p", "tcp", "--dport", TransportPort, "-m", "cgroup", .. group, "-j", "DROP"],
            ["-I", "OUTPUT", "-j", chain],
        ];
        foreach (var rule in rules) await Tool.RunAsync("nsenter", [.. iptables, .. rule], cancellation);
    }

    public async Task HealAsync(string slot) =>
        await TryAsync(["-D", "OUTPUT", "-j", Chain(slot)], ["-F", Chain(slot)], ["-X", Chain(slot)]);

    /// <summary>What a killed process left behind. The network has no other rules than ours.</summary>
    public async Task HealAllAsync() => await TryAsync(["-F"], ["-X"]);

    private async Task TryAsync(params string[][] commands)
    {
        if (await IptablesAsync(CancellationToken.None) is not { } iptables) return;
        foreach (var command in commands) await Tool.TryAsync("nsenter", [.. iptables, .. command], CancellationToken.None);
    }

    /// <returns>The arguments with which nsenter runs iptables in the nodes' network; null when this process cannot enter it.</returns>
    private async Task<string[]?> IptablesAsync(CancellationToken cancellation) =>
        await network.NamespaceFileAsync(cancellation) is { } file ? [$"--net={file}", "iptables", "-w"] : null;

    // The unified hierarchy knows each container by its path; the older one by a class that a group of our own gets.
    private static async Task<string[]> GroupMatchAsync(string slot, IReadOnlyList<int> processes, CancellationToken cancellation)
    {
        var unified = File.ReadLines($"/proc/{processes[0]}/cgroup")
            .FirstOrDefault(line => line.StartsWith("0::/", StringComparison.Ordinal))
            ?["0::/".Length..];
        if (unified is { Length: > 0 })
            return ["--path", unified];
        if (!Directory.Exists(NetClass) || !File.Exists(Path.Combine(NetClass, "net_cls.classid")))
        {
            Directory.CreateDirectory(NetClass);
            await Tool.RunAsync("mount", ["-t", "cgroup", "-o", "net_cls", "net_cls", NetClass], cancellation);
        }

        var group = Path.Combine(NetClass, $"quorum-{slot}");
        Directory.CreateDirectory(group);
        var number = (FirstClass + slot.Aggregate(0, (hash, character) => (hash * 31 + character) & 0xffff)).ToString(
            CultureInfo.InvariantCulture);
        await File.WriteAllTextAsync(Path.Combine(group, "net_cls.classid"), number, cancellation);
        foreach (var process in processes)
            await File.WriteAllTextAsync(Path.Combine(group, "cgroup.procs"), process.ToString(CultureInfo.InvariantCulture), cancellation);
        return ["--cgroup", number];
    }
}
