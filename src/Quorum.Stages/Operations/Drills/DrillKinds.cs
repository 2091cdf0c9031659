namespace Quorum.Operations.Drills;

internal static class DrillKinds
{
    public static readonly IReadOnlyList<string> Names =
        [.. Enum.GetNames<DrillKind>().Select(name => name.ToLowerInvariant())];

    public static string Name(this DrillKind kind) => Names[(int)kind];
}
