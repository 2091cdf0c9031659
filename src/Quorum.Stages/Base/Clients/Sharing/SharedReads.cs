using System.Collections;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Changes;

namespace Quorum.Base.Clients.Sharing;

/// <summary>
/// Caches the reads of an AWS client, and invalidates the affected entries after each write. Callers share the response object, so they
/// must not modify it.
/// </summary>
internal sealed class SharedReads(Facts cache) : PipelineHandler
{
    public override async Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        var call = executionContext.RequestContext;
        if (KeyOf(call.OriginalRequest) is { } key)
            return await cache.ReadAsync(key, () => base.InvokeAsync<T>(executionContext), call.CancellationToken);

        try
        {
            return await base.InvokeAsync<T>(executionContext);
        }
        finally
        {
            // Invalidate the cache even after an error, because the write may still have taken effect.
            DiscardAfter(call.OriginalRequest);
        }
    }

    /// <summary>Returns the key under which the SSM client caches a read of parameters, or null if it must not be cached.</summary>
    public static FactKey? KeyOfParameters(AmazonWebServiceRequest request) => request switch
    {
        GetParameterRequest get when !IsTheLock(get.Name) => new(FactCategory.Parameter, Describe(request), get.Name.Split(':')[0]),
        GetParametersRequest get when !get.Names.Exists(IsTheLock) =>
            new(FactCategory.Parameter, Describe(request), CommonPrefix(get.Names)),
        GetParametersByPathRequest list => new(FactCategory.Parameter, Describe(request), list.Path),
        _ => null,
    };

    private static FactKey? KeyOf(AmazonWebServiceRequest request) => request switch
    {
        Amazon.SecurityToken.Model.GetCallerIdentityRequest => new(FactCategory.Caller, Describe(request)),

        // The status of an SSM command or session is not cached, because it can change at any time. ECR tokens are not cached, because a
        // caller that requests one needs a new token.
        Amazon.SimpleSystemsManagement.AmazonSimpleSystemsManagementRequest or Amazon.ECR.Model.GetAuthorizationTokenRequest => null,
        _ => AwsChanges.OnlyReads(request) ? new(FactCategory.Resource, Describe(request)) : null,
    };

    private void DiscardAfter(AmazonWebServiceRequest request)
    {
        var parameter = (request as PutParameterRequest)?.Name ?? (request as DeleteParameterRequest)?.Name;
        if (parameter is not null && !IsTheLock(parameter))
            cache.Discard(key => key.Category == FactCategory.Conclusion || Covers(key.Parameter, parameter));
        else if (request is not Amazon.SecurityToken.Model.AssumeRoleRequest && AwsChanges.Of(request) != Change.None)
            cache.DiscardAfterWrite();
    }

    private static string CommonPrefix(List<string> names) =>
        names.Aggregate((start, name) => start[..start.AsSpan().CommonPrefixLength(name)]).Split(':')[0];

    private static bool Covers(string? path, string parameter) => path is not null && parameter.StartsWith(path, StringComparison.Ordinal);

    /// <summary>Identifies the lock parameter. It is never cached, because other runs can change it at any time.</summary>
    private static bool IsTheLock(string parameter) => parameter.Contains(RecordName.Lock, StringComparison.Ordinal);

    /// <summary>Serializes a request with all its fields, so that only equal requests get the same cache key.</summary>
    private static string Describe(object? value) => value switch
    {
        null => "",
        DateTime time => $"{time.Ticks}",
        string text => $"{text.Length}:{text}",
        ValueType or ConstantClass => $"{value}",
        IEnumerable items => $"[{string.Join(',', items.Cast<object>().Select(Describe))}]",
        _ => value.GetType().FullName + Describe(value.GetType().GetProperties().Select(field => field.GetValue(value))),
    };
}
