using System.Net;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Internet;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Rollout.Driving;

namespace Quorum.Base.Running;

/// <summary>
/// Adds an explanation and advice to errors that any stage can encounter, such as a lost connection or a refused request.
/// </summary>
internal static class LostConnection
{
    /// <returns>An error with advice for the user, or <paramref name="error"/> unchanged if there is no advice to add.</returns>
    public static Exception Explain(Exception error, QuorumSettings settings) => error switch
    {
        _ when CaBundle.Explain(error) is { } certificateError => certificateError,
        _ when settings.Cloud == CloudKind.Aws && MissingAccess.ExplainAwsError(error) is { } credentialsError => credentialsError,
        StageException => error,
        UnauthorizedAccessException denied => MissingAccess.ToFile(denied),
        Pulumi.RunException => new StageException(
            $"The Pulumi program in infra/ failed: {error.GetBaseException().Message}", $"fix the program, then {Advice.Rerun}", error),
        RefusedPortException => AwsRefusalError(error),
        ElasticsearchException { Status: HttpStatusCode.Unauthorized } => new StageException(
            $"Elasticsearch refuses Quorum's own password: {error.Message}", $"set new passwords with {Advice.RotateSecrets}", error),
        ElasticsearchException { Type: ElasticsearchException.TypePartial } =>
            new StageException($"Elasticsearch returned a partial response: {error.Message}", Advice.Status, error),
        ElasticsearchException { Type: ElasticsearchException.TypeTooLarge } => new StageException(
            $"A request to Elasticsearch, or its response, exceeds a size limit: {error.Message}",
            $"if Quorum connects through SSM RunCommand, switch to a Session Manager tunnel, which has higher limits: "
                + $"{Advice.Docs("ssm-access")}",
            error),
        ElasticsearchException { Type: ElasticsearchException.TypeNotInvalidated } => new StageException(
            $"Elasticsearch could not revoke all the API keys: {error.Message}", $"to try again, run {Advice.Rerun}", error),
        ElasticsearchException { Type: ElasticsearchException.TypeThrottled } => new StageException(
            $"AWS throttled a request on its way to Elasticsearch: {error.Message}", $"wait a minute, then run {Advice.Rerun}", error),
        ElasticsearchException { IsTemporary: true } => new StageException(
            $"Elasticsearch does not respond: {error.Message}",
            $"if the error names the bastion, SSM or TLS, fix that cause; "
                + $"otherwise check which slots are running with {Advice.Status}; "
                + $"if the cluster has been down since a roll, roll back without waiting for Elasticsearch to respond: "
                + $"{Advice.Rollback.With("--ecs-alone")}",
            error),
        ElasticsearchException =>
            new StageException($"Elasticsearch refused a call: {error.Message}", Advice.Status, error),
        AmazonServiceException awsError when !AwsFailures.IsTransient(awsError) => AwsRefusalError(error),
        TransientPortException or AmazonServiceException or AmazonClientException or HttpRequestException or TimeoutException =>
            new StageException($"The connection was lost: {error.Message}", RemedyFor(settings), error),
        _ => error,
    };

    private static StageException AwsRefusalError(Exception error) =>
        new(
            $"AWS refused a call: {error.Message}",
            $"if a permission or quota is missing, find it with {Advice.Verify}; then {Advice.Rerun}",
            error);

    private static Remedy RemedyFor(QuorumSettings settings)
    {
        var ifAgain = settings.Cloud == CloudKind.Local
            ? $"if it happens again, read .nuke/temp/local/{settings.Profile}/log.txt"
            : "if it happens again, check the network and the credentials' lifetime";
        return $"resume with {Advice.Rerun}; {ifAgain}";
    }
}
