using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Amazon.SimpleSystemsManagement.Model;
using CliWrap;
using CliWrap.Buffered;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <summary>The session-manager-plugin of this machine.</summary>
/// <param name="Endpoint">The Systems Manager endpoint, which the plugin calls to resume a session after a broken connection.</param>
/// <param name="LocalKeyFile">The credentials file of the embedded AWS, or null on real AWS.</param>
internal sealed record SessionPlugin(string File, string Region, string Endpoint, string? LocalKeyFile = null)
{
    public const string Name = "session-manager-plugin";

    /// <summary>The value that a user sets instead of the plugin's path to disable tunnels.</summary>
    public const string None = "none";

    /// <summary>
    /// The environment variable that holds the session token. Like the AWS CLI, Quorum passes the variable's name to the plugin as the
    /// first argument.
    /// </summary>
    private const string TokenVariable = "AWS_SSM_START_SESSION_RESPONSE";

    /// <summary>
    /// Plugin versions up to this one take the session token as an argument, which every user of the machine can see. Later versions read
    /// the token from an environment variable.
    /// </summary>
    internal static readonly Version LastVersionExposingToken = new(1, 2, 497, 0);

    /// <summary>The oldest plugin version that AWS supports. Quorum still uses an older version if it can open a tunnel.</summary>
    internal static readonly Version MinSupportedVersion = new(1, 2, 764, 0);

    /// <returns>Null if the plugin is not installed.</returns>
    public static SessionPlugin? For(QuorumSettings settings)
    {
        var file = settings.SessionPlugin is { } configuredPath
            ? Path.GetFullPath(configuredPath, settings.Root)
            : Find(RunEnvironment.Get("PATH"));
        if (file is null) return null;
        return settings.Cloud == CloudKind.Local
            ? new(file, settings.Region, settings.LocalEndpoint, settings.LocalKeyFile)
            : new(file, settings.Region, settings.AwsEndpoint?.AbsoluteUri ?? $"https://ssm.{settings.Region}.amazonaws.com");
    }

    /// <param name="path">The value of the PATH environment variable.</param>
    internal static string? Find(string? path)
    {
        var name = OperatingSystem.IsWindows() ? Name + ".exe" : Name;
        return (path ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(System.IO.File.Exists);
    }

    /// <summary>
    /// Starts the plugin. Anyone with the token can use the session, so the token is passed in the plugin's environment, which only this
    /// user and the machine's administrator can read.
    /// </summary>
    /// <exception cref="NoTunnelException">The plugin cannot be started.</exception>
    public Process Start(string instance, StartSessionResponse session)
    {
        Redaction.Shared.Add(session.TokenValue);
        Redaction.Shared.Add(session.StreamUrl);
        string[] arguments = [TokenVariable, Region, "StartSession", "", JsonSerializer.Serialize(new { Target = instance }), Endpoint];
        var start = new ProcessStartInfo(File, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        // Pass AWS credentials to the plugin, but no other secrets. Never pass real credentials when using the embedded AWS.
        var aws = start.Environment.Where(variable => variable.Key.StartsWith("AWS_", StringComparison.Ordinal)).ToList();
        SecretVariables.RemoveFrom(start.Environment);
        foreach (var (name, value) in aws)
            if (LocalKeyFile is null) start.Environment[name] = value;
            else start.Environment.Remove(name);
        if (LocalKeyFile is not null)
            (start.Environment["AWS_SHARED_CREDENTIALS_FILE"], start.Environment["AWS_EC2_METADATA_DISABLED"]) = (LocalKeyFile, "true");
        start.Environment[TokenVariable] = JsonSerializer.Serialize(new { session.SessionId, session.TokenValue, session.StreamUrl });
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new NoTunnelException($"{Name} cannot be started: {e.Message}");
        }
    }

    /// <returns>The reason why the plugin cannot be used, or null if it can.</returns>
    internal async Task<string?> WhyUnusableAsync(CancellationToken cancellation)
    {
        try
        {
            var version = await VersionAsync(cancellation);
            if (version is null) return $"{Name} does not print its version";
            return version > LastVersionExposingToken
                ? null
                : $"Quorum does not use {Name} {version}, "
                    + $"because it takes the session's token as an argument, which other users of this machine can see; "
                    + $"install {MinSupportedVersion} or newer";
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            return $"{Name} cannot be started: {e.Message}";
        }
    }

    /// <summary>
    /// Returns troubleshooting hints for a plugin that did not open its port. The plugin itself rarely reports the cause.
    /// </summary>
    internal async Task<string> TroubleshootingHintsAsync(CancellationToken cancellation)
    {
        var hints = "check that your role has the permission ssmmessages:OpenDataChannel, "
            + $"and that no proxy blocks WebSockets to ssmmessages.{Region}.amazonaws.com";
        try
        {
            var version = await VersionAsync(cancellation);
            return version is null || version >= MinSupportedVersion
                ? hints
                : $"{hints}. If both are fine, update {Name}: it is {version}, but AWS supports only {MinSupportedVersion} or newer";
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            return hints;
        }
    }

    /// <returns>Null if the plugin prints no version.</returns>
    private async Task<Version?> VersionAsync(CancellationToken cancellation)
    {
        var command = Cli.Wrap(File).WithArguments("--version").WithValidation(CommandResultValidation.None);
        var result = await command.ExecuteBufferedAsync(cancellation);
        return Version.TryParse(result.StandardOutput.Trim(), out var version) ? version : null;
    }
}
