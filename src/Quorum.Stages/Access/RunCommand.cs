using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Access;

/// <param name="Exit">Of the script.</param>
internal sealed record CommandOutput(int Exit, string Output, string Error);

/// <param name="Document">Name of the SSM document that is run.</param>
internal sealed record DocumentCall(string Document, Dictionary<string, List<string>> Parameters);

/// <summary>Runs a shell script on one instance through SSM and waits for its output.</summary>
/// <param name="silent">Told of an instance that a command did not reach, so that another is taken next.</param>
internal sealed class RunCommand(
    IAmazonSimpleSystemsManagement ssm, Func<CancellationToken, Task<string>> instance, Action<string> silent, TimeSpan timeout,
    IClock clock)
{
    private readonly PollPace _pace = new();

    /// <summary>Sends the command once, whatever happens, and waits for its output.</summary>
    /// <exception cref="HttpRequestException">ConnectionError when the script cannot have run; ResponseEnded when it may have.</exception>
    internal async Task<CommandOutput> RunAsync(DocumentCall call, string comment, CancellationToken cancellation)
    {
        var instanceId = await instance(cancellation);
        var commandId = await SendAsync(instanceId, call, comment, cancellation);
        var sent = clock.Now;
        await clock.Delay(_pace.First, cancellation);
        await foreach (var _ in new Wait($"a command on {instanceId}", timeout, _pace.Next, clock).LooksAsync(cancellation))
        {
            if (await LookAsync(instanceId, commandId, sent, cancellation) is not { } output) continue;
            _pace.Took(clock.Now - sent);
            return output;
        }
        silent(instanceId);
        throw new HttpRequestException(
            HttpRequestError.ResponseEnded, $"command {commandId} on {instanceId} did not end within {timeout.TotalSeconds:0} s");
    }

    private async Task<string> SendAsync(string instanceId, DocumentCall call, string comment, CancellationToken cancellation)
    {
        try
        {
            var sent = await ssm.SendCommandAsync(
                new SendCommandRequest
                {
                    DocumentName = call.Document,
                    InstanceIds = [instanceId],
                    Comment = comment,
                    TimeoutSeconds = LeastDeliverySeconds,
                    Parameters = call.Parameters,
                },
                cancellation);
            return sent.Command.CommandId;
        }
        catch (InvalidInstanceIdException e)
        {
            throw NotReached(
                instanceId, $"the bastion {instanceId} is not connected to SSM: it is stopped or gone, or its agent cannot reach AWS", e);
        }
        catch (InvalidDocumentException e)
        {
            throw NotSent(
                $"there is no SSM document {call.Document} to ask the cluster with: {Advice.ProvisionInfra} makes it, with a person's "
                    + "rights",
                e);
        }
        catch (AmazonServiceException e) when ((int)e.StatusCode is >= 400 and < 500)
        {
            throw NotSent($"SSM refused the command: {e.ErrorCode}: {e.Message}", e);
        }
        catch (Exception e) when (e is AmazonClientException or AmazonServiceException or HttpRequestException or IOException)
        {
            // SendCommand has no client token, so it is unknown whether SSM accepted the command.
            throw new HttpRequestException(HttpRequestError.ResponseEnded, $"no answer to SendCommand: {e.Message}", e);
        }
    }

    private static HttpRequestException NotSent(string why, Exception? inner = null) => new(HttpRequestError.ConnectionError, why, inner);

    private HttpRequestException NotReached(string instanceId, string why, Exception? inner = null)
    {
        silent(instanceId);
        return NotSent(why, inner);
    }

    /// <summary>The smallest value that SSM accepts. An agent that gets the command later does not run it.</summary>
    private const int LeastDeliverySeconds = 30;

    /// <summary>SSM itself says so only when the command's time to run has passed as well.</summary>
    private static readonly TimeSpan NotDelivered = TimeSpan.FromSeconds(LeastDeliverySeconds + 5);

    /// <returns>Null while it runs.</returns>
    private async Task<CommandOutput?> LookAsync(
        string instanceId, string commandId, DateTimeOffset sent, CancellationToken cancellation)
    {
        try
        {
            var seen = await ssm.GetCommandInvocationAsync(
                new GetCommandInvocationRequest { CommandId = commandId, InstanceId = instanceId }, cancellation);
            return seen.StatusDetails switch
            {
                "Pending" or "Delayed" when clock.Now - sent >= NotDelivered =>
                    throw NotReached(instanceId, $"the command did not reach the bastion {instanceId} in time"),
                "Pending" or "InProgress" or "Delayed" or "Cancelling" or null => null,
                "Success" or "Failed" => new(seen.ResponseCode ?? 0, seen.StandardOutputContent ?? "", seen.StandardErrorContent ?? ""),
                "DeliveryTimedOut" or "Undeliverable" or "Terminated" or "InvalidPlatform" or "AccessDenied" =>
                    throw NotReached(instanceId, $"the command did not reach the bastion {instanceId}: {seen.StatusDetails}"),
                _ => throw new HttpRequestException(
                    HttpRequestError.ResponseEnded, $"command {commandId} on {instanceId} ended as {seen.StatusDetails}"),
            };
        }
        catch (InvocationDoesNotExistException)
        {
            // Right after SendCommand the invocation is not visible yet.
            return null;
        }
        catch (AmazonServiceException e) when (e.ErrorCode is "ThrottlingException" or "InternalServerError" || (int)e.StatusCode >= 500)
        {
            return null;
        }
        catch (Exception e) when (e is IOException or HttpRequestException { InnerException: not null })
        {
            // The command was sent. A failed connection must not make the caller think that it may send it again.
            throw new HttpRequestException(HttpRequestError.ResponseEnded, $"no word of command {commandId}: {e.Message}", e);
        }
    }
}
