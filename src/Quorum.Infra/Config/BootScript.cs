using System.Text;

namespace Quorum.Infra.Config;

/// <summary>The team's boot commands, as a part of an instance's user data.</summary>
internal static class BootScript
{
    /// <summary>The size limit for boot commands. EC2 allows 16 KiB of user data, and the slot's own script needs the rest.</summary>
    public const int MaxBytes = 1800;

    /// <summary>Returns one command that runs the boot commands in a separate shell, which exits at the first failure.</summary>
    public static string Command(InfraConfig config) => $"bash -euo pipefail -c '{EscapedCommands(config)}'";

    /// <summary>Validates the boot commands. Error messages never quote the commands, which may contain a secret token.</summary>
    public static IEnumerable<ConfigProblem> Problems(InfraConfig config)
    {
        var text = EscapedCommands(config);
        var bytes = Encoding.UTF8.GetByteCount(text);
        if (bytes > MaxBytes)
            yield return new("bootCommands", $"({bytes} bytes)", $"expected at most {MaxBytes} bytes; put a longer script into the AMI");
        if (text.Any(ch => char.IsControl(ch) && ch is not ('\n' or '\t')))
            yield return new("bootCommands", "(not shown)", "expected text without control characters, such as a carriage return");
    }

    private static string EscapedCommands(InfraConfig config) =>
        string.Join('\n', config.BootCommands).Replace("'", @"'\''", StringComparison.Ordinal);
}
