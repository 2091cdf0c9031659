namespace Quorum.Settings;

/// <summary>A proxy from the environment is for the internet. It cannot reach the embedded AWS, and must not see its secrets.</summary>
public static class LoopbackBypass
{
    private static readonly string[] Variables = ["no_proxy", "NO_PROXY"];
    private static readonly string[] Hosts = ["127.0.0.1", "localhost", "::1"];

    /// <summary>
    /// Call it before the first request. It sets variables, because .NET, the AWS SDK and the programs that the build starts each read them
    /// by themselves.
    /// </summary>
    public static void Install()
    {
        var given = Variables.Select(Environment.GetEnvironmentVariable).OfType<string>()
            .SelectMany(hosts => hosts.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries));
        var all = string.Join(',', given.Union(Hosts));
        foreach (var name in Variables) Environment.SetEnvironmentVariable(name, all);
    }
}
