using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Resources;

namespace Quorum.LocalCloud.Ssm;

/// <summary>
/// Runs a command as the bastion would, or as a slot's instance that substitutes for the bastion. It uses a real shell with real Python or
/// curl, in a separate home directory. The VPC is simulated by resolving slot names and using this process as a proxy. The AWS CLI is
/// simulated by a script that calls this process with the instance's role.
/// </summary>
internal sealed class BastionShell(World world)
{
    public const string TokenHeader = "X-Quorum-Bastion";

    /// <summary>A secret that lets its holder act with an instance's role. Only this process and its shells know it.</summary>
    public string Token { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(16));

    private string Home => Path.Combine(world.Folder, "bastion");

    /// <summary>Returns the private DNS names and loopback addresses that an instance can reach. Other clusters are not included.</summary>
    public static IReadOnlyList<(string Name, string Address)> Nodes(World world, string instanceId) =>
        Nodes(world, world.Get<Inventory>().SiteOfInstance(instanceId));

    public static IReadOnlyList<(string Name, string Address)> Nodes(World world, Site site)
    {
        var inventory = world.Get<Inventory>();
        return
        [
            .. inventory.SlotsWithDns(site).Select(i => ($"{i.Slot}.{site.PrivateZone}", i.Address)),
            ($"elasticsearch.{site.PrivateZone}", inventory.BalancerAddressOf(site)),
        ];
    }

    /// <exception cref="System.ComponentModel.Win32Exception">This machine has no shell.</exception>
    public async Task<(int Exit, string Output, string Error)> RunAsync(
        string instanceId,
        string script,
        IReadOnlyList<(string Name, string Address)> nodes,
        CancellationToken stop)
    {
        if (world.Options.Machine is not null) throw new IOException("A shell cannot connect to nodes that are simulated in memory.");

        PrepareHome(nodes);
        var start = new ProcessStartInfo("/bin/sh", ["-s"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Home,
        };
        // The shell must not inherit this process's environment, which may contain proxy settings and the user's credentials.
        start.Environment.Clear();
        start.Environment["PATH"] = $"{Path.Combine(Home, "bin")}:/usr/local/bin:/usr/bin:/bin";
        start.Environment["HOME"] = Home;
        start.Environment["TMPDIR"] = Path.Combine(Home, "tmp");
        start.Environment["LC_ALL"] = "C.UTF-8";
        start.Environment["QUORUM_BASTION_TOKEN"] = Token;
        start.Environment["QUORUM_BASTION_URL"] = $"http://127.0.0.1:{world.Port}/bastion/aws?instance={instanceId}";
        using var shell = Process.Start(start)!;
        using var kill = stop.Register(() => Kill(shell));
        var output = shell.StandardOutput.ReadToEndAsync(CancellationToken.None);
        var error = shell.StandardError.ReadToEndAsync(CancellationToken.None);
        var patchedScript = world.Do(() => script.StartsWith(BastionCommand.Python, StringComparison.Ordinal)
            ? script.Insert(BastionCommand.Python.Length, PythonSocketPatch(instanceId, nodes))
            : CurlWrapper(instanceId) + script);
        await shell.StandardInput.WriteAsync(patchedScript.AsMemory(), CancellationToken.None);
        shell.StandardInput.Close();
        await shell.WaitForExitAsync(CancellationToken.None);
        stop.ThrowIfCancellationRequested();
        return (shell.ExitCode, await output, await error);
    }

    /// <summary>
    /// Finds the load balancer that an instance cannot reliably connect to. On AWS, a connection from a target hangs when the load balancer
    /// routes it back to the same target. In the simulator, it times out immediately.
    /// </summary>
    /// <returns>The address of the load balancer that has the instance as a target, or null.</returns>
    private string? HairpinBalancerOf(string instanceId)
    {
        var inventory = world.Get<Inventory>();
        var site = inventory.SiteOfInstance(instanceId);
        var isTarget = site.Balancer?.Slots.Any(slot => inventory.InstanceOf(slot)?.Id == instanceId) == true;
        return isTarget ? inventory.BalancerAddressOf(site) : null;
    }

    /// <summary>Returns Python code that routes connections to the nodes through the proxy and rejects all other destinations.</summary>
    private string PythonSocketPatch(string instanceId, IReadOnlyList<(string Name, string Address)> nodes)
    {
        var addresses = nodes.SelectMany(node => new[] { node, (Name: node.Address, node.Address) }).DistinctBy(node => node.Name);
        return $$"""
            import socket
            def embedded_connection(address, timeout, *_, dial=socket.create_connection):
                known = {{JsonSerializer.Serialize(addresses.ToDictionary())}}
                if address[0] not in known or address[1] != {{BastionCommand.HttpPort}}:
                    raise socket.gaierror(-2, 'Name or service not known')
                if known[address[0]] == '{{HairpinBalancerOf(instanceId) ?? "none"}}':
                    raise socket.timeout('timed out')
                proxy = dial(('127.0.0.1', {{world.Port}}), timeout)
                proxy.sendall(bytes([4, 1]) + address[1].to_bytes(2, 'big') + socket.inet_aton(known[address[0]]) + bytes(1))
                if proxy.recv(8)[1:2] != bytes([90]):
                    proxy.close()
                    raise ConnectionRefusedError(111, 'Connection refused')
                return proxy
            socket.create_connection = embedded_connection

            """;
    }

    /// <summary>
    /// Returns a curl wrapper for the shell script of earlier releases. If a node refuses the connection, the wrapper exits with code 7, as
    /// curl does without a proxy.
    /// </summary>
    private string CurlWrapper(string instanceId)
    {
        var balancer = HairpinBalancerOf(instanceId);
        return $$"""
            curl() {
              {{(balancer is null ? "false" : "true")}} && case ${q_url#*://} in elasticsearch.*|{{balancer}}:*)
                printf '000 '; echo 'Connection timed out' >&2; return 28;;
              esac
              { said=$(command curl "$@" 2>&1 >&3); code=$?; } 3>&1
              [ "$code" != 97 ] || { code=7; said='curl: (7) Failed to connect: Connection refused'; }
              printf %s "$said" >&2
              return "$code"
            }

            """;
    }

    private static void Kill(Process shell)
    {
        try
        {
            shell.Kill(entireProcessTree: true);
        }
        catch (InvalidOperationException)
        {
            // The shell has already exited.
        }
    }

    private void PrepareHome(IReadOnlyList<(string Name, string Address)> nodes)
    {
        Directory.CreateDirectory(Path.Combine(Home, "tmp"));
        var resolve = nodes.Select(node => $"resolve = \"{node.Name}:{BastionCommand.HttpPort}:{node.Address}\"\n");
        var proxy = $"proxy = \"socks4://127.0.0.1:{world.Port}\"\n";
        OwnFile.Write(Path.Combine(Home, ".curlrc"), Encoding.UTF8.GetBytes(string.Concat(resolve) + proxy));
        OwnFile.Write(Path.Combine(Home, "bin", "aws"), Encoding.UTF8.GetBytes(AwsCli), executable: true);
    }

    private const string AwsCli = """
        #!/bin/sh
        # The embedded bastion's AWS CLI: asks the embedded AWS, which acts with the rights of the instance's role.
        for argument; do shift; set -- "$@" --data-urlencode "argument=$argument"; done
        answer=$(printf 'X-Quorum-Bastion: %s\n' "$QUORUM_BASTION_TOKEN" | curl -q -sS --fail-with-body -H @- "$@" "$QUORUM_BASTION_URL") ||
          { printf '%s\n' "$answer" >&2; exit 254; }
        printf '%s\n' "$answer"

        """;
}
