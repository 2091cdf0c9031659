using System.Text;
using System.Text.RegularExpressions;
using Quorum.Infra.Config;

namespace Quorum.Infra.Components;

/// <summary>The start-up script of a slot's instance: <c>userdata/slot.sh</c> and <c>report.sh</c> with this slot's values.</summary>
internal static class UserData
{
    /// <summary>EC2 accepts this many bytes of user data, counted before Base64 encoding.</summary>
    public const int MaxBytes = 16 * 1024;

    /// <summary>The data volume is mounted here. This is also the source of the task's bind mount.</summary>
    public const string DataPath = "/var/lib/quorum/data";

    /// <param name="hostedZone">Id of the private DNS zone.</param>
    /// <exception cref="InvalidOperationException">
    /// A placeholder has no value, a value contains characters that are unsafe in a shell, or the script is too long.
    /// </exception>
    public static string Script(InfraConfig config, SlotSpec slot, string hostedZone)
    {
        var report = Template("report.sh").TrimEnd();
        var script = Template("slot.sh").Replace("@REPORT@", report, StringComparison.Ordinal);
        foreach (var (name, value) in Placeholders(config, slot, hostedZone))
        {
            if (!value.All(IsSafeInShell))
                throw new InvalidOperationException($"{name} = {value} has characters that are unsafe in the EC2 user data script");
            script = script.Replace($"@{name}@", value, StringComparison.Ordinal);
        }

        var leftover = Regex.Match(script, "@[A-Z_]+@");
        if (leftover.Success) throw new InvalidOperationException($"userdata/slot.sh: placeholder {leftover.Value} has no value");

        // Insert the team's boot commands last, so that nothing in them is mistaken for a placeholder.
        if (config.BootCommands.Count > 0)
            script = script.Replace(": boot commands", BootScript.Command(config), StringComparison.Ordinal);

        if (Encoding.UTF8.GetByteCount(script) > MaxBytes)
            throw new InvalidOperationException($"userdata/slot.sh: the script is over {MaxBytes} bytes, EC2's limit for user data");

        return script;
    }

    public static string Base64(InfraConfig config, SlotSpec slot, string hostedZone) =>
        Convert.ToBase64String(Encoding.UTF8.GetBytes(Script(config, slot, hostedZone)));

    private static (string Name, string Value)[] Placeholders(InfraConfig config, SlotSpec slot, string hostedZone) =>
    [
        ("CLUSTER", config.ClusterName),
        ("SLOT", slot.Name),
        ("REGION", config.Region),
        ("HOSTED_ZONE", hostedZone),
        ("HOST_NAME", $"{slot.Name}.{config.DnsZone}"),
        ("DATA_PATH", DataPath),
        ("METRIC_NAMESPACE", Observability.MetricNamespace),
        ("PARAMETER_PATH", config.ParameterPath),
        ("SNAPSHOT_BUCKET", config.SnapshotBucket),
        ("SNAPSHOT_KEY", Snapshots.LatestKey),
    ];

    private static bool IsSafeInShell(char ch) => char.IsAsciiLetterOrDigit(ch) || ch is '-' or '.' or '/' or '_';

    /// <summary>Reads a script and strips comments, empty lines and indentation, to fit EC2's size limit for user data.</summary>
    private static string Template(string name)
    {
        var resource = typeof(UserData).Assembly.GetManifestResourceStream(name)!;
        using var reader = new StreamReader(resource, Encoding.UTF8);
        var lines = reader.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        var code = lines.Where(line => !line.StartsWith("# ", StringComparison.Ordinal));
        return string.Concat(code.Select(line => $"{line}\n"));
    }
}
