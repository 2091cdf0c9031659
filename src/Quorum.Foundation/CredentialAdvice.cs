namespace Quorum.Foundation;

/// <summary>Tells a user how to get AWS credentials that renew themselves, so that a long run can finish.</summary>
internal static class CredentialAdvice
{
    private const string Profile = "quorum";

    private static readonly string[] ExportedVariables =
        ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", RunDeadline.CredentialExpiryVariable];

    /// <summary>
    /// The SDK cannot use the session of <c>aws login</c> itself, but it can ask the AWS CLI for that session's credentials.
    /// </summary>
    public static Remedy ForAwsLogin => $"after {ShellCommand.Of("aws login")}, add a profile that renews itself: {AddProfile}\n"
        + $"then select that profile: {SelectProfile}";

    /// <summary>Exported credentials take precedence over every profile, so they must be unset first.</summary>
    public static Remedy ForExportedCredentials => $"exported credentials hide your AWS profile, so unset them: {UnsetVariables}";

    private static ShellCommand Export => ShellCommand.Of("aws configure export-credentials --profile default");

    private static ShellCommand AddProfile =>
        ShellCommand.Of("aws configure set credential_process").With(string.Join(' ', Export.Words), "--profile", Profile);

    private static ShellCommand SelectProfile => ShellCommand.ForEachShell(
        posix: $"export AWS_PROFILE={Profile}", powerShell: $"$env:AWS_PROFILE = '{Profile}'", cmd: $"set AWS_PROFILE={Profile}");

    private static ShellCommand UnsetVariables => ShellCommand.ForEachShell(
        posix: $"unset {string.Join(' ', ExportedVariables)}",
        powerShell: string.Join("; ", ExportedVariables.Select(name => $"$env:{name} = $null")),
        cmd: string.Join(" & ", ExportedVariables.Select(name => $"set \"{name}=\"")));
}
