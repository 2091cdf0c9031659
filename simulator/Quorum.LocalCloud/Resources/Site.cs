using System.Text.Json.Serialization;

namespace Quorum.LocalCloud.Resources;

/// <summary>One stack's part of the account. Each cluster has its own network, and different clusters use the same slot names.</summary>
internal class Site
{
    /// <summary>The position of the stack in the account, starting at 0.</summary>
    public int Number { get; init; }

    /// <summary>
    /// The name of the stack. Null until a stack has created a resource, and in state saved before this property existed.
    /// </summary>
    public string? Stack { get; set; }

    /// <summary>Name of the private DNS zone of the slots; empty when the stack has none.</summary>
    public string PrivateZone { get; set; } = "";

    /// <summary>
    /// The ids of the instances whose DNS records were deleted with the hosted zone. An instance creates its record only on first boot.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public List<string>? UnnamedInstances { get; set; }

    /// <summary>The stack's load balancer, or null if it has none.</summary>
    public InventoryBalancer? Balancer { get; set; }

    /// <summary>
    /// Adds the stack's number to a name so that the name is unique in the account. Names in the first stack stay unchanged, as in earlier
    /// releases.
    /// </summary>
    public static string Key(int site, string? name) => site == 0 ? $"{name}" : $"{name}@{site}";

    public string Key(string? name) => Key(Number, name);
}
