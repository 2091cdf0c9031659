using System.Text;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ec2;

/// <summary>The attributes by which an ECS agent tells what it can do, as far as its instance's user data configures them.</summary>
internal static class AgentCapabilities
{
    private static readonly string[] Optional = ["selinux", "apparmor"];

    /// <param name="userData">Base64.</param>
    /// <returns>Null without user data.</returns>
    public static string[]? Of(string? userData)
    {
        if (userData is null) return null;
        var lines = Encoding.UTF8.GetString(Convert.FromBase64String(userData)).Split('\n');
        var enabled = Optional.Where(name => lines.Contains($"ECS_{name.ToUpperInvariant()}_CAPABLE=true"));
        return [EcsInstance.AnyAgentsCapability, .. enabled.Select(name => EcsInstance.Capability + name)];
    }
}
