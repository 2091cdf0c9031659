using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;
using Quorum.Settings;

namespace Quorum.Clients.Access;

/// <summary>The session-manager-plugin of this machine.</summary>
/// <param name="Endpoint">Of Systems Manager. The plugin calls it by itself, to resume a session whose connection broke.</param>
/// <param name="LocalKeyFile">Null on AWS.</param>
internal sealed record SessionPlugin(string File, string Region, string Endpoint, string? LocalKeyFile = null)
{
    public const string Name = "session-manager-plugin";

    /// <summary>As the value of the setting: no tunnel is wanted.</summary>
    public const string None = "none";

    /// <summary>The plugin's first argument names this variable, as with the AWS CLI.</summary>
    private const string TokenVariable = "AWS_SSM_START_SESSION_RESPONSE";

    /// <summary>
    /// From 1.2.497.0 on the plugin reads a session's token from its environment. Older versions take it as an argument, which every user
    /// of the machine can see.
    /// </summary>
    internal static readonly Version LastWithTheTokenInItsArguments = new(1, 2, 497, 0);

    /// <summary>AWS supports no older one. One that is older and can open a tunnel is used all the same.</summary>
    internal static readonly Version Supported = new(1, 2, 764, 0);

    /// <returns>Null when it is not installed.</returns>
    public static SessionPlugin? For(QuorumSettings settings)
    {
        var file = settings.SessionPlugin is { } named
            ? Path.GetFullPath(named, settings.Root)
            : Find(Environment.GetEnvironmentVariable("PATH"));
        if (file is null) return null;
        return settings.Cloud == CloudKind.Local
            ? new(file, settings.Region, settings.LocalEndpoint, settings.LocalKeyFile)
            : new(file, settings.Region, settings.AwsEndpoint?.AbsoluteUri ?? $"https://ssm.{settings.Region}.amazonaws.com");
    }

    /// <param name="path">The variable PATH.</param>
    internal static string? Find(string? path)
    {
        var name = OperatingSystem.IsWindows() ? Name + ".exe" : Name;
        return (path ?? "")
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .Select(folder => Path.Combine(folder, name))
            .FirstOrDefault(System.IO.File.Exists);
    }

    /// <summary>
    /// Whoever has the token can use the session. So it goes into the plugin's environment, which only this user and the machine's
    /// administrator can read.
    /// </summary>
    /// <exception cref="NoTunnelException">It cannot be started.</exception>
    public Process Start(string instance, StartSessionResponse session)
    {
        Redaction.Shared.Add(session.TokenValue);
        Redaction.Shared.Add(session.StreamUrl);
        string[] arguments = [TokenVariable, Region, "StartSession", "", JsonSerializer.Serialize(new { Target = instance }), Endpoint];
        var start = new ProcessStartInfo(File, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        // It needs AWS credentials and no other secret. The embedded AWS never gets real ones.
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

    /// <returns>Why it is not used; null when it can be.</returns>
    internal async Task<string?> RefusalAsync(CancellationToken cancellation)
    {
        try
        {
            var version = await VersionAsync(cancellation);
            if (version is null) return $"{Name} does not print its version";
            return version > LastWithTheTokenInItsArguments
                ? null
                : $"{Name} {version} takes the session's token as an argument, which other users of this machine can see: "
                    + $"install {Supported} or newer";
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            return $"{Name} cannot be started: {e.Message}";
        }
    }

    /// <summary>What to look at when it has not opened its port. The plugin itself seldom says why.</summary>
    internal async Task<string> NeedsAsync(CancellationToken cancellation)
    {
        var needs = $"the plugin needs the right ssmmessages:OpenDataChannel and a WebSocket to ssmmessages.{Region}.amazonaws.com, "
            + "which a proxy may block";
        try
        {
            var version = await VersionAsync(cancellation);
            return version is null || version >= Supported ? needs : $"{needs}; AWS supports it from {Supported} on, and this is {version}";
        }
        catch (Exception e) when (e is Win32Exception or IOException)
        {
            return needs;
        }
    }

    /// <returns>Null when it prints none.</returns>
    private async Task<Version?> VersionAsync(CancellationToken cancellation)
    {
        var start = new ProcessStartInfo(File, ["--version"]) { RedirectStandardOutput = true, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync(cancellation);
        var said = await process.StandardOutput.ReadToEndAsync(cancellation);
        await errors;
        await process.WaitForExitAsync(cancellation);
        return Version.TryParse(said.Trim(), out var version) ? version : null;
    }
}
