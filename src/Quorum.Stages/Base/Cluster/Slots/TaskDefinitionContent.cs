using System.Collections;
using System.Globalization;
using Amazon.ECS.Model;
using Amazon.Runtime;

namespace Quorum.Base.Cluster.Slots;

/// <summary>
/// A task definition's content as one canonical text, for comparing what we want with what ECS returns. It ignores the order of names,
/// empty lists and values that ECS fills in.
/// </summary>
internal static class TaskDefinitionContent
{
    /// <summary>What request and answer have in common.</summary>
    private static readonly string[] Compared =
    [
        "Family", "TaskRoleArn", "ExecutionRoleArn", "NetworkMode", "RequiresCompatibilities", "ContainerDefinitions", "Volumes",
        "PlacementConstraints", "Cpu", "Memory", "PidMode", "IpcMode", "RuntimePlatform", "ProxyConfiguration",
    ];

    /// <summary>Values that ECS fills in by default.</summary>
    private static readonly HashSet<string> FilledIn =
    [
        "Cpu=0", "Privileged=false", "ReadonlyRootFilesystem=false", "Protocol=tcp", "ReadOnly=false", "Essential=true",
        "VersionConsistency=enabled",
    ];

    public static string Of(RegisterTaskDefinitionRequest request) => Text(request);

    public static string Of(TaskDefinition definition) => Text(definition);

    /// <summary>Whether the second is a copy of the first that <c>Restart</c> has made.</summary>
    internal static bool OnlyRestarts(TaskDefinition before, TaskDefinition after) =>
        Of(before) == Of(after) && RestartOf(after) is { } restart && restart != RestartOf(before);

    internal static string? RestartOf(TaskDefinition definition) =>
        TaskDefinitionSpec.ContainerOf(definition)?.DockerLabels?.GetValueOrDefault(TaskDefinitionSpec.RestartLabel);

    private static string Text(object definition) =>
        string.Concat(Compared.Select(name => $"{Of(definition.GetType().GetProperty(name)!.GetValue(definition))}\n"));

    private static string Of(object? value) => value switch
    {
        null => "",
        string text => text,
        bool yes => yes ? "true" : "false",
        ConstantClass constant => constant.Value,
        IDictionary<string, string> map => Join(map
            .Where(entry => entry.Key is not (TaskDefinitionSpec.RestartLabel or TaskDefinitionSpec.ImageHeapLabel))
            .Select(entry => $"{entry.Key}={entry.Value}")
            .Order(StringComparer.Ordinal)),
        // Order matters only in a command.
        IEnumerable<string> list => Join(list),
        IEnumerable list => Join(list.Cast<object?>().Select(Of).Order(StringComparer.Ordinal)),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => Join(
            from property in value.GetType().GetProperties()
            where property.CanRead && property.GetIndexParameters().Length == 0
            orderby property.Name
            let text = Of(property.GetValue(value))
            where text.Length > 0 && !FilledIn.Contains($"{property.Name}={text}")
            select $"{property.Name}={text}"),
    };

    private static string Join(IEnumerable<string> parts) => string.Join("; ", parts) is { Length: > 0 } text ? $"{{{text}}}" : "";
}
