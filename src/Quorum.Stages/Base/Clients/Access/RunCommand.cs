using System.Net;
using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Access;

/// <param name="ExitCode">The script's exit code.</param>
internal sealed record CommandOutput(int ExitCode, string Output, string Error);

/// <param name="Document">Name of the SSM document that is run.</param>
internal sealed record DocumentCall(string Document, Dictionary<string, List<string>> Parameters)
{
    /// <summary>Creates a call. Empty values are omitted, so that the document's defaults apply.</summary>
    public static DocumentCall Of(string document, IEnumerable<(string Name, string Value)> values) =>
        new(document, values.Where(each => each.Value.Length > 0).ToDictionary(each => each.Name, each => new List<string> { each.Value }));
}

/// <summary>Runs a shell script on one instance through SSM and waits for its output.</summary>
/// <param name="onUnreachable">Called when a command does not reach an instance, so that the next command uses another instance.</param>
internal sealed class RunCommand(
    IAmazonSimpleSystemsManagement ssm, Func<CancellationToken, Task<string>> findInstance, Action<string> onUnreachable, IClock clock)
{
    private const int MaxThrottledTries = 5;
    private static readonly Func<int, TimeSpan> ThrottledPause = Wait.ExponentialBackoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(4));

    private readonly PollPace _pace = new();

    /// <summary>Runs the command at most once, whatever happens, and waits for its output.</summary>
    /// <exception cref="HttpRequestException">
    /// The error is ConnectionError if the script certainly did not run, and ResponseEnded if it may have run. A ConnectionError has status
    /// 429 if AWS throttled the request.
    /// </exception>
    /// <exception cref="StageException">AWS refused the command, so trying another node would not help.</exception>
    internal async Task<CommandOutput> RunAsync(DocumentCall call, string comment, TimeSpan timeout, CancellationToken cancellation)
    {
        var (instanceId, commandId) = await StartAsync(call, comment, cancellation);
        var (sentAt, isThrottled) = (clock.Now, false);
        await clock.Delay(_pace.First, cancellation);
        await foreach (var _ in new Wait($"a command on {instanceId}", timeout, _pace.Next, clock).PollsAsync(cancellation))
        {
            try
            {
                isThrottled = false;
                if (await PollAsync(instanceId, commandId, sentAt, cancellation) is not { } output) continue;
                _pace.Took(clock.Now - sentAt);
                return output;
            }
            catch (AmazonServiceException e)
            {
                if (!AwsFailures.IsTransient(e))
                    throw RefusedError($"to return the result of SSM command {commandId}, which may have run", e);
                isThrottled = IsThrottling(e);
            }
        }
        if (isThrottled) throw new HttpRequestException(HttpRequestError.ResponseEnded, ThrottledMessage($"polls of command {commandId}"));
        onUnreachable(instanceId);
        throw new HttpRequestException(
            HttpRequestError.ResponseEnded, $"SSM command {commandId} on {instanceId} did not finish within {timeout.TotalSeconds:0} s");
    }

    // A throttled command was not accepted, so it may be sent again.
    private async Task<(string InstanceId, string CommandId)> StartAsync(DocumentCall call, string comment, CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                var instanceId = await findInstance(cancellation);
                return (instanceId, await SendAsync(instanceId, call, comment, cancellation));
            }
            catch (Exception e) when ((e as AmazonServiceException ?? e.InnerException) is AmazonServiceException awsError)
            {
                if (!AwsFailures.IsTransient(awsError))
                    throw e == awsError
                        ? RefusedError($"the SSM command ({call.Document})", awsError)
                        : RefusedError("the lookup of the bastion's instance", awsError);
                if (!IsThrottling(awsError)) throw NotSentError(e.Message);
                if (tries == MaxThrottledTries)
                    throw new HttpRequestException(
                        HttpRequestError.ConnectionError, ThrottledMessage("the command"), null, HttpStatusCode.TooManyRequests);
                await clock.Delay(ThrottledPause(tries), cancellation);
            }
        }
    }

    private static bool IsThrottling(AmazonServiceException e) => AwsFailures.IsTransient(e) && (int)e.StatusCode is >= 400 and < 500;

    private static string ThrottledMessage(string what) =>
        $"Systems Manager throttles {what}: the account sends too many requests in this region. Wait a minute, then {Advice.Rerun}";

    private static StageException RefusedError(string what, AmazonServiceException e) => new(
        $"AWS refused {what}: {e.ErrorCode}: {e.Message}",
        e is InvalidDocumentException or InvalidParametersException
            ? $"ask an administrator to create or update the cluster's SSM documents with {Advice.ProvisionInfra}"
            : $"log in with a role that has the permissions listed by {Advice.Docs("ssm-access")}; "
                + "an administrator can update the cluster's roles with "
                + Advice.ProvisionInfra,
        e);

    private async Task<string> SendAsync(string instanceId, DocumentCall call, string comment, CancellationToken cancellation)
    {
        try
        {
            var response = await ssm.SendCommandAsync(
                new SendCommandRequest
                {
                    DocumentName = call.Document,
                    InstanceIds = [instanceId],
                    Comment = comment,
                    TimeoutSeconds = MinDeliverySeconds,
                    Parameters = call.Parameters,
                },
                cancellation);
            return response.Command.CommandId;
        }
        catch (InvalidInstanceIdException)
        {
            throw ReportUnreachable(
                instanceId, $"the bastion {instanceId} is not connected to SSM: it is stopped or gone, or its agent cannot reach AWS");
        }
        catch (Exception e) when (e is AmazonClientException or HttpRequestException or IOException or { InnerException: TimeoutException }
            or AmazonServiceException { StatusCode: < HttpStatusCode.BadRequest or >= HttpStatusCode.InternalServerError })
        {
            // SSM may have accepted the command despite this error. SendCommand has no idempotency token, so a retry could run it twice.
            throw new HttpRequestException(HttpRequestError.ResponseEnded, $"SSM did not respond to SendCommand: {e.Message}");
        }
    }

    // Do not add the AWS SDK's error as an inner exception. Callers print the innermost message, which would hide this explanation.
    private static HttpRequestException NotSentError(string why) => new(HttpRequestError.ConnectionError, why);

    private HttpRequestException ReportUnreachable(string instanceId, string why)
    {
        onUnreachable(instanceId);
        return NotSentError(why);
    }

    /// <summary>
    /// The shortest delivery timeout that SSM accepts. An SSM agent does not run a command that arrives after this timeout.
    /// </summary>
    private const int MinDeliverySeconds = 30;

    /// <summary>
    /// The time after which Quorum treats a pending command as undelivered. SSM reports a failed delivery later, only after the execution
    /// timeout has also passed.
    /// </summary>
    private static readonly TimeSpan DeliveryTimeLimit = TimeSpan.FromSeconds(MinDeliverySeconds + 5);

    /// <returns>The command's output, or null while the command is still running.</returns>
    private async Task<CommandOutput?> PollAsync(
        string instanceId, string commandId, DateTimeOffset sentAt, CancellationToken cancellation)
    {
        try
        {
            var invocation = await ssm.GetCommandInvocationAsync(
                new GetCommandInvocationRequest { CommandId = commandId, InstanceId = instanceId }, cancellation);
            return invocation.StatusDetails switch
            {
                "Pending" or "Delayed" when clock.Now - sentAt >= DeliveryTimeLimit =>
                    throw ReportUnreachable(instanceId, $"the SSM command did not reach the bastion {instanceId} in time"),
                "Pending" or "InProgress" or "Delayed" or "Cancelling" or null => null,
                "Success" or "Failed" =>
                    new(invocation.ResponseCode ?? 0, invocation.StandardOutputContent ?? "", invocation.StandardErrorContent ?? ""),
                "DeliveryTimedOut" or "Undeliverable" or "Terminated" or "InvalidPlatform" or "AccessDenied" =>
                    throw ReportUnreachable(
                        instanceId, $"the SSM command did not reach the bastion {instanceId}: {invocation.StatusDetails}"),
                _ => throw new HttpRequestException(
                    HttpRequestError.ResponseEnded,
                    $"SSM command {commandId} on {instanceId} finished with status {invocation.StatusDetails}"),
            };
        }
        catch (InvocationDoesNotExistException)
        {
            // Right after SendCommand the invocation is not visible yet.
            return null;
        }
        catch (Exception e)
            when (e is IOException or HttpRequestException { InnerException: not null } or { InnerException: TimeoutException })
        {
            // The command was already sent. Do not report a connection error, because the caller would then send it again.
            throw new HttpRequestException(HttpRequestError.ResponseEnded, $"could not poll SSM command {commandId}: {e.Message}", e);
        }
    }
}
