using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.WebUtilities;
using Quorum.LocalCloud.Apply;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Host;

/// <summary>
/// POST / : AWS JSON (X-Amz-Target) and the query protocol (Action=…), on one address as every AWS client can be told to use.
/// </summary>
internal sealed class AwsEndpoint(World world, AwsOperations operations, Callers callers)
{
    public async Task HandleAsync(HttpContext context)
    {
        world.Touch();
        var requestId = Guid.NewGuid().ToString();
        context.Response.Headers["x-amzn-RequestId"] = requestId;

        // Callers learn AWS's time from this header. The web server's own value is cached, and ignores virtual time.
        context.Response.Headers.Date = $"{world.Time.GetUtcNow():R}";
        var body = await Callers.ReadBodyAsync(context.Request);
        var header = context.Request.Headers["X-Amz-Target"].ToString();
        var isJson = header.Length > 0;
        var fields = isJson ? [] : AwsXml.Read(QueryHelpers.ParseQuery(Encoding.UTF8.GetString(body)));
        var dot = header.LastIndexOf('.');
        var (target, operation) = isJson
            ? (header[..Math.Max(0, dot)], header[(dot + 1)..])
            : ($"{fields["Version"]}", $"{fields["Action"]}");
        if (RestCall.ServiceOf(context.Request) is { } service)
            (target, operation, fields) = (service, RestCall.OperationOf(context.Request), RestCall.FieldsOf(context.Request, body));
        byte[] answer;
        var answered = new TaskCompletionSource();
        try
        {
            if (operation.Length == 0)
                throw new AwsException(
                    "MissingAction",
                    "The embedded AWS cannot identify the operation: the request has neither an X-Amz-Target header nor an Action.");
            var (region, key) = Identify(context.Request, body, target, operation);
            var handler = operations.Find(target, operation, isJson ? "UnknownOperationException" : "InvalidAction");
            var request = new AwsRequest(world, operation, region, key, isJson ? ParseObject(body) : fields) { Answered = answered.Task };
            answer = await AnswerAsync(request, target, () =>
            {
                var result = handler(request);
                return isJson
                    ? JsonSerializer.SerializeToUtf8Bytes(result ?? new JsonObject(), HostJson.Wire)
                    : AwsXml.Answer(target, operation, requestId, result);
            });
        }
        catch (Exception e) when (e is not OperationCanceledException)
        {
            if (e is not AwsException) world.Log.Write($"{target}.{operation} {requestId} failed: {e}");
            var error = e as AwsException
                ?? new("InternalFailure", $"{operation}: {e.GetType().Name}; see log.txt, request {requestId}", 500);
            world.Log.Write($"{target}.{operation} → {error.Status} {error.Code} {error.Message}");
            context.Response.StatusCode = error.Status;
            context.Response.Headers["x-amzn-ErrorType"] = error.Code;
            answer = isJson
                ? JsonSerializer.SerializeToUtf8Bytes(new { __type = error.Code, message = error.Message }, HostJson.Wire)
                : AwsXml.Error(target, requestId, error);
        }
        finally
        {
            answered.SetResult();
        }
        context.Response.ContentType = isJson ? "application/x-amz-json-1.1" : "text/xml;charset=UTF-8";
        context.Response.ContentLength = answer.Length;
        await context.Response.Body.WriteAsync(answer, context.RequestAborted);
    }

    /// <summary>Under the lock, taken once: what the handler changed is on disk when this completes.</summary>
    private async Task<byte[]> AnswerAsync(AwsRequest request, string target, Func<byte[]> answer)
    {
        var (result, changed) = world.Do(() =>
        {
            Authorize(request, target);
            if (TagLimits.Problem(TagLimits.TagsOf(request.Body)) is { } wrong) throw new AwsException("ValidationException", wrong);

            var before = world.State.Version;
            var bytes = answer();
            var hasChanged = world.State.Version != before;
            // The first change settles which region this world plays.
            if (hasChanged) world.SettleRegion(request.Region);
            return (bytes, hasChanged);
        });
        if (changed) await world.State.SavedAsync();
        return result;
    }

    private void Authorize(AwsRequest request, string target)
    {
        var sessions = world.Find<Sessions>();
        var (action, rights) = operations.Rights(target, request);
        world.Find<CallRecord>()?.Add(sessions?.Find(request.AccessKeyId)?.Role ?? "", action, rights);
        // Anyone may call GetCallerIdentity.
        if (action != "sts:GetCallerIdentity") sessions?.Require(request, rights);

        if (rights?.FirstOrDefault(right => world.Find<Provider>()?.Denied.Actions.Contains(right.Action) == true) is { } denied)
        {
            var code = target is RestCall.S3 or AwsXml.Iam ? "AccessDenied" : "AccessDeniedException";
            throw new AwsException(code, DeniedTypes.Reason(denied.Action), StatusCodes.Status403Forbidden);
        }

        if (world.Find<Provider>()?.Denied.DeniesLookup(action) == true)
            throw new AwsException("AccessDenied", DeniedTypes.Reason(action), StatusCodes.Status403Forbidden);
        if (world.Find<Provider>()?.CompanyPolicy?.Check(request).ToList() is [_, ..] lacks)
            throw new AwsException(
                "AccessDeniedException", $"{action} is denied {CompanyRules.DenialMessage}: it lacks {string.Join(", ", lacks)}");
    }

    private (string Region, string AccessKeyId) Identify(HttpRequest request, byte[] body, string target, string operation)
    {
        // The only call without a signature.
        if (operation == StsArea.ByToken && request.Headers.Authorization.Count == 0) return (world.Region ?? "", "");
        var signature = callers.Identify(request, body);
        var isGlobal = target is RestCall.Route53 or AwsXml.Iam;
        return (isGlobal ? "us-east-1" : world.Region) is { } home && home != signature.Region
            ? throw new AwsException(
                "UnrecognizedClientException",
                $"The embedded AWS simulates only region {home}, but this request is signed for {signature.Region}.")
            : (signature.Region, signature.AccessKeyId);
    }

    private static JsonObject ParseObject(byte[] body)
    {
        try
        {
            return body.Length == 0 ? [] : JsonNode.Parse(body) as JsonObject ?? throw new JsonException("found a different JSON type");
        }
        catch (JsonException e)
        {
            throw new AwsException("SerializationException", "The body is not a JSON object: " + e.Message);
        }
    }
}
