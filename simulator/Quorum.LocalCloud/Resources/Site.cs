using System.Text.Json.Serialization;

namespace Quorum.LocalCloud.Resources;

/// <summary>One stack's part of the account. Each cluster has a network of its own, and slots that are called as the others' are.</summary>
public class Site
{
    /// <summary>The account's first stack has 0.</summary>
    public int Number { get; init; }

    /// <summary>Null until a stack has made something, and in a state that is older than this property.</summary>
    public string? Stack { get; set; }

    /// <summary>Name of the private DNS zone of the slots; empty when the stack has none.</summary>
    public string PrivateZone { get; set; } = "";

    /// <summary>The ids of the instances whose DNS names were deleted with the zone. Only a first boot writes a name.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public List<string>? UnnamedInstances { get; set; }

    /// <summary>Null when the stack has none.</summary>
    public InventoryBalancer? Balancer { get; set; }

    /// <summary>Makes a name that is unique in its stack unique in the account. The first stack keeps its released names.</summary>
    public static string Key(int site, string? name) => site == 0 ? $"{name}" : $"{name}@{site}";

    public string Key(string? name) => Key(Number, name);
}
