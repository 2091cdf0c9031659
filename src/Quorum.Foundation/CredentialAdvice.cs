namespace Quorum.Foundation;

/// <summary>Tells a user how to get AWS credentials that renew themselves, so that a long run can finish.</summary>
internal static class CredentialAdvice
{
    /// <summary>The CLI refuses to log in to a profile that has keys, as <c>default</c> may, or a credential process.</summary>
    private const string Profile = "quorum", LoginProfile = "quorum-login";

    private static readonly string[] ExportedVariables =
        ["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN", RunDeadline.CredentialExpiryVariable];

    /// <summary>
    /// The SDK cannot use the session of <c>aws login</c> itself, but it can ask the AWS CLI for that session's credentials.
    /// </summary>
    public static Remedy ForAwsLogin => $"with AWS CLI 2.32.0 or newer and a user with console access, run {Login}\n"
        + $"after that login, add a profile that renews itself: {AddProfile.Then(SetRegion)}\n"
        + $"then select that profile: {SelectProfile}";

    /// <summary>Exported credentials take precedence over every profile, so they must be unset first.</summary>
    public static Remedy ForExportedCredentials => $"exported credentials hide your AWS profile, so unset them: {UnsetVariables}";

    private static string Region => Invocation.Current?.Region ?? "REGION";

    private static ShellCommand Login => ShellCommand.Of($"aws login --profile {LoginProfile} --region {Region}");

    // A session can be renewed only in the region of its login. Without --region, an older CLI would take Pulumi's AWS_REGION.
    private static ShellCommand Export => ShellCommand.Of($"aws configure export-credentials --profile {LoginProfile} --region {Region}");

    private static ShellCommand SetRegion => ShellCommand.Of($"aws configure set region {Region} --profile {Profile}");

    private static ShellCommand AddProfile =>
        ShellCommand.Of("aws configure set credential_process").With(string.Join(' ', Export.Words), "--profile", Profile);

    private static ShellCommand SelectProfile => ShellCommand.ForEachShell(
        posix: $"export AWS_PROFILE={Profile}", powerShell: $"$env:AWS_PROFILE = '{Profile}'", cmd: $"set AWS_PROFILE={Profile}");

    private static ShellCommand UnsetVariables => ShellCommand.ForEachShell(
        posix: $"unset {string.Join(' ', ExportedVariables)}",
        powerShell: string.Join("; ", ExportedVariables.Select(name => $"$env:{name} = $null")),
        cmd: string.Join(" & ", ExportedVariables.Select(name => $"set \"{name}=\"")));
}
