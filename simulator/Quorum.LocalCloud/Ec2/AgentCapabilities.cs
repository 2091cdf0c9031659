using System.Text;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ec2;

/// <summary>Derives an ECS agent's capability attributes from the instance's user data.</summary>
internal static class AgentCapabilities
{
    private static readonly string[] OptionalCapabilities = ["selinux", "apparmor"];

    /// <param name="userDataBase64">The Base64-encoded user data.</param>
    /// <returns>Null if there is no user data.</returns>
    public static string[]? Of(string? userDataBase64)
    {
        if (userDataBase64 is null) return null;
        var lines = Encoding.UTF8.GetString(Convert.FromBase64String(userDataBase64)).Split('\n');
        var enabled = OptionalCapabilities.Where(name => lines.Contains($"ECS_{name.ToUpperInvariant()}_CAPABLE=true"));
        return [EcsInstance.AnyAgentsCapability, .. enabled.Select(name => EcsInstance.Capability + name)];
    }
}
