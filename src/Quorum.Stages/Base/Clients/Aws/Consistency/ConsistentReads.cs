using Amazon.Runtime;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws.Consistency;

/// <summary>
/// Lets a run read its own writes, although Parameter Store is eventually consistent. Every read goes to SSM, so that it also sees other
/// runs' writes. It is repeated while the response is older than this run's last change, and fails after <see cref="TimeLimit"/>.
/// </summary>
internal sealed class ConsistentReads(KnownParameters known, CancellationToken cancellation)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromSeconds(30);

    private static readonly Func<int, TimeSpan> Backoff = Wait.ExponentialBackoff(TimeSpan.FromMilliseconds(600), TimeSpan.FromSeconds(2));

    public async Task<GetParameterResponse> GetAsync(
        GetParameterRequest request, Func<GetParameterRequest, CancellationToken, Task<GetParameterResponse>> send)
    {
        var attempt = await ReadAsync(AttemptAsync, ParametersOf, name => SelectsLatestVersion(request.Name, name), request.WithDecryption);
        return await attempt;

        async Task<Task<GetParameterResponse>> AttemptAsync()
        {
            try
            {
                return Task.FromResult(await send(request, cancellation));
            }
            catch (Exception missing) when (missing is ParameterNotFoundException or ParameterVersionNotFoundException)
            {
                // "Not found" can be stale too, so the error is thrown only after the check.
                return Task.FromException<GetParameterResponse>(missing);
            }
        }

        static List<Parameter> ParametersOf(Task<GetParameterResponse> completedRead) =>
            completedRead.Exception is null ? [completedRead.Result.Parameter] : [];
    }

    public Task<GetParametersResponse> GetAsync(
        GetParametersRequest request, Func<GetParametersRequest, CancellationToken, Task<GetParametersResponse>> send) => ReadAsync(
        () => send(request, cancellation),
        response => response.Parameters,
        name => request.Names.Exists(selector => SelectsLatestVersion(selector, name)),
        request.WithDecryption);

    /// <summary>
    /// Lists a path. If the run has changed a parameter below it, all pages are returned as one, because only the complete listing shows
    /// that a name is missing.
    /// </summary>
    public Task<GetParametersByPathResponse> ListAsync(
        GetParametersByPathRequest request, Func<GetParametersByPathRequest, CancellationToken, Task<GetParametersByPathResponse>> send)
    {
        var isCompleteListing = string.IsNullOrEmpty(request.NextToken) && request.ParameterFilters is null or [];
        var isChecked = isCompleteListing && known.Snapshot.Any(each => each.Value.IsChanged && IsUnderPath(each.Key));
        return ReadAsync(ReadPagesAsync, response => response.Parameters, name => isChecked && IsUnderPath(name), request.WithDecryption);

        bool IsUnderPath(string name)
        {
            var path = $"{request.Path.TrimEnd('/')}/";
            return name.StartsWith(path, StringComparison.Ordinal) && (request.Recursive == true || name.LastIndexOf('/') < path.Length);
        }

        async Task<GetParametersByPathResponse> ReadPagesAsync()
        {
            var all = await send(request, cancellation);
            while (isChecked && !string.IsNullOrEmpty(all.NextToken))
            {
                var page = await send(NextPage(request, all.NextToken), cancellation);
                all.Parameters = [.. all.Parameters ?? [], .. page.Parameters ?? []];
                all.NextToken = page.NextToken;
            }

            return all;
        }
    }

    private static GetParametersByPathRequest NextPage(GetParametersByPathRequest first, string token) => new()
    {
        Path = first.Path,
        Recursive = first.Recursive,
        WithDecryption = first.WithDecryption,
        MaxResults = first.MaxResults,
        NextToken = token,
    };

    /// <summary>Returns true if a request asks for the parameter's newest version, or for the version that this run wrote last.</summary>
    /// <param name="selector">A name or an ARN, optionally followed by <c>:VERSION</c>.</param>
    private bool SelectsLatestVersion(string selector, string name) => selector.Split(":parameter", 2)[^1].Split(':') switch
    {
        [var selectedName] => selectedName == name,
        [var selectedName, var version] => selectedName == name && known.Snapshot[name].IsLastWrite(version),
        _ => false,
    };

    private async Task<T> ReadAsync<T>(
        Func<Task<T>> read, Func<T, List<Parameter>?> parametersOf, Predicate<string> isRequested, bool? decrypts)
    {
        var knownAtStart = known.Snapshot;
        var changed = knownAtStart.Keys.Where(name => knownAtStart[name].IsChanged && isRequested(name)).ToList();
        var response = await read();
        if (changed.Exists(IsStale)) await RepeatAsync();

        foreach (var found in parametersOf(response) ?? [])
        {
            if (found?.Name is not null) known.RecordRead(found);
        }

        return response;

        async Task RepeatAsync()
        {
            var wait = new Wait("SSM to show this run's changes", TimeLimit, Backoff, known.Clock);
            await foreach (var _ in wait.PollsAsync(cancellation).Skip(1))
            {
                response = await read();
                if (!changed.Exists(IsStale)) return;
            }

            var names = Words.List(changed.FindAll(IsStale).Order(StringComparer.Ordinal));
            throw new AmazonServiceException($"SSM does not show this run's change to {names} after {Durations.Text(TimeLimit)}")
            {
                ErrorCode = "StaleRead",
            };
        }

        // The run may change the parameter again during the wait, for example with a heartbeat. Either state is then new enough.
        bool IsStale(string name)
        {
            var found = parametersOf(response)?.Find(parameter => parameter.Name == name);
            KnownParameter[] states = [knownAtStart[name], known.Snapshot[name]];
            return !states.Any(state => state.IsFresh(found, decrypts == true, known.Clock.Now));
        }
    }
}
