using System.Net.Http.Headers;
using Quorum.Base.Clients.Access;
using Quorum.Base.Input.Text;
using Quorum.Foundation;

namespace Quorum.Operations.Moving;

/// <summary>
/// The login for the old cluster. It is read from environment variables, because command-line arguments end up in shell histories and run
/// records.
/// </summary>
internal static class OldLogin
{
    public const string UserVariable = "OLD_CLUSTER_USER";
    public const string PasswordVariable = "OLD_CLUSTER_PASSWORD";
    public const string ApiKeyVariable = "OLD_CLUSTER_API_KEY";
    public const string CaFileVariable = "OLD_CLUSTER_CA_FILE";

    public const string Hint = $"put the login in the environment variables {UserVariable} and {PasswordVariable}, or {ApiKeyVariable}";

    /// <exception cref="StageException">The CA cannot be read.</exception>
    public static HttpClient Connect(Func<string, string?> getVariable)
    {
        var key = ReadVariable(ApiKeyVariable);
        var password = ReadVariable(PasswordVariable);
        var credentials = key is null && password is not null
            ? new ClusterCredentials(ReadVariable(UserVariable) ?? "elastic", password)
            : null;

        var http = new HttpClient(HandlerFor(ReadVariable(CaFileVariable), credentials));
        if (key is null) return http;

        Redaction.Shared.Add(key);
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("ApiKey", key.ReplaceLineEndings(""));
        return http;

        string? ReadVariable(string name) => getVariable(name) is { Length: > 0 } value ? value : null;
    }

    private static HttpMessageHandler HandlerFor(string? caFile, ClusterCredentials? credentials)
    {
        try
        {
            return DirectAccess.Create(caFile is null ? null : TextFile.ReadAll(caFile), credentials, Redaction.Shared);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or StageException)
        {
            throw new StageException(
                $"{CaFileVariable} does not point to a readable file with a PEM certificate: {caFile}.",
                $"correct the variable, then run {Advice.Rerun}");
        }
    }
}
