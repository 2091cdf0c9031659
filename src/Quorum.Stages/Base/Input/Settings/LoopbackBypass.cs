using Quorum.Foundation;

namespace Quorum.Base.Input.Settings;

/// <summary>
/// Makes requests to localhost bypass any configured HTTP proxy. A proxy cannot reach the embedded AWS, and must not see the secrets in
/// these requests.
/// </summary>
internal static class LoopbackBypass
{
    private static readonly string[] Variables = ["no_proxy", "NO_PROXY"];
    private static readonly string[] Hosts = ["127.0.0.1", "localhost", "::1"];

    /// <summary>
    /// Adds the loopback hosts to NO_PROXY, which .NET, the AWS SDK and child processes each read independently. Call this before the first
    /// request.
    /// </summary>
    public static void Install()
    {
        const StringSplitOptions splitOptions = StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries;
        var lists = Variables.Select(RunEnvironment.Get).OfType<string>();
        var existingHosts = lists.SelectMany(hosts => hosts.Split(',', splitOptions));

        var all = string.Join(',', existingHosts.Union(Hosts));
        foreach (var name in Variables) Environment.SetEnvironmentVariable(name, all);
    }
}
