using System.Reflection;
using System.Text.RegularExpressions;
using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;
using Amazon.Runtime.Credentials;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>
/// The user's AWS configuration and credentials files. The SDK reads both for every client, and fails if it cannot parse any of their
/// lines, even in a profile that is not used.
/// </summary>
internal static partial class UserAwsFiles
{
    // The SDK reads AWS_CONFIG_FILE once, and has no public way to set this path. Child processes must keep that variable.
    private static readonly MethodInfo? SetConfigFile =
        typeof(SharedCredentialsFile).GetProperty(nameof(SharedCredentialsFile.DefaultConfigFilePath))?.SetMethod;

    /// <summary>
    /// Keeps the SDK in this process from reading the files until the result is disposed. A team's own targets may need them afterwards.
    /// </summary>
    /// <param name="emptyFolder">A folder that does not exist, in which the SDK looks for the files instead.</param>
    public static IDisposable Hide(string emptyFolder)
    {
        var original = new Locations(AWSConfigs.AWSProfilesLocation, SharedCredentialsFile.DefaultConfigFilePath);
        Use(Path.Combine(emptyFolder, "credentials"), Path.Combine(emptyFolder, "config"));
        return original;
    }

    /// <summary>
    /// Reads the files as the SDK will. The SDK's own first read would fail with an error that names neither file nor cause.
    /// </summary>
    /// <exception cref="StageException">The SDK cannot read one of the files.</exception>
    public static void RequireReadable()
    {
        try
        {
            new CredentialProfileStoreChain().TryGetProfile(DefaultAWSCredentialsIdentityResolver.GetProfileName(), out _);
        }
        catch (Exception error) when (error is InvalidDataException or AmazonClientException or IOException or UnauthorizedAccessException)
        {
            // The error is not attached, because it quotes the broken line, which may hold a secret key.
            throw new StageException(
                $"The AWS SDK cannot read your AWS configuration: {Describe(error)}",
                $"correct the file, in which the name of an sso-session must have no spaces or quotes. Then run {Advice.Rerun}");
        }
    }

    private static string Describe(Exception error)
    {
        if (BrokenLine().Match(error.Message) is { Success: true, Groups: var parts })
            return $"line {parts["line"]} of {parts["file"]} is not a [section], a name = value pair or a comment.";

        return error is AmazonClientException ? $"in {SharedCredentialsFile.DefaultConfigFilePath}: {error.Message}" : error.Message;
    }

    private static void Use(string? credentialsFile, string configFile)
    {
        AWSConfigs.AWSProfilesLocation = credentialsFile;
        SetConfigFile?.Invoke(null, [configFile]);
    }

    [GeneratedRegex(@"\ALine (?<line>\d+):<.*> in file (?<file>.+) does not contain", RegexOptions.Singleline)]
    private static partial Regex BrokenLine();

    private sealed class Locations(string? credentialsFile, string configFile) : IDisposable
    {
        public void Dispose() => Use(credentialsFile, configFile);
    }
}
