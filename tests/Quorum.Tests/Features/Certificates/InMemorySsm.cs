using System.Reflection;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Tests.Features.Certificates;

/// <summary>Parameter Store in memory. Can simulate that the caller is killed right before or after any of its calls.</summary>
public class InMemorySsm : DispatchProxy
{
    public sealed class KilledException() : Exception("killed here");

    public SortedDictionary<string, Parameter> Parameters { get; } = new(StringComparer.Ordinal);

    /// <summary>Number of calls that still succeed; negative for all.</summary>
    public int KillAfter { get; set; } = -1;

    /// <summary>True when the last call still has its effect and only the answer is lost.</summary>
    public bool KillAfterEffect { get; set; }

    public int Writes { get; private set; }

    /// <summary>Also those that changed nothing.</summary>
    public int Puts { get; private set; }

    /// <summary>What another run does right before this parameter is written.</summary>
    public Action<string>? Writing { get; set; }

    public Action? Wrote { get; set; }

    public static (IAmazonSimpleSystemsManagement Client, InMemorySsm Store) Make()
    {
        var client = Create<IAmazonSimpleSystemsManagement, InMemorySsm>();
        return (client, (InMemorySsm)(object)client);
    }

    public string? Value(string name) => Parameters.GetValueOrDefault(name)?.Value;

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == nameof(IDisposable.Dispose)) return null;
        if (KillAfter == 0 && !KillAfterEffect) throw new KilledException();
        var answer = args![0] switch
        {
            GetParameterRequest get => Get(get),
            GetParametersRequest batch => GetAll(batch),
            PutParameterRequest put => Put(put),
            DeleteParameterRequest delete => Delete(delete),
            GetParametersByPathRequest path => Task.FromResult(new GetParametersByPathResponse
            {
                Parameters = [.. Parameters.Values.Where(p => p.Name.StartsWith(path.Path + "/", StringComparison.Ordinal)).Select(Hide)],
            }),
            var other => throw new NotSupportedException(other?.GetType().Name),
        };
        if (KillAfter == 0) throw new KilledException();
        if (KillAfter > 0) KillAfter--;
        return answer;
    }

    private object Get(GetParameterRequest request) => Parameters.TryGetValue(request.Name, out var found)
        ? Task.FromResult(new GetParameterResponse { Parameter = found })
        : Task.FromException<GetParameterResponse>(new ParameterNotFoundException("no such parameter"));

    private object GetAll(GetParametersRequest request)
    {
        Assert.InRange(request.Names.Count, 1, 10);
        var found = request.Names.Where(Parameters.ContainsKey).Select(name => Parameters[name]);
        return Task.FromResult(new GetParametersResponse { Parameters = [.. request.WithDecryption == true ? found : found.Select(Hide)] });
    }

    /// <summary>Without decryption SSM returns a SecureString's cipher text.</summary>
    private static Parameter Hide(Parameter parameter) => new() { Name = parameter.Name, Type = parameter.Type, Value = "(encrypted)" };

    private object Put(PutParameterRequest request)
    {
        Puts++;
        Writing?.Invoke(request.Name);
        if (Parameters.ContainsKey(request.Name) && request.Overwrite != true)
            return Task.FromException<PutParameterResponse>(new ParameterAlreadyExistsException("it is there"));
        Assert.InRange(request.Value.Length, 1, 4096);
        Parameters[request.Name] = new Parameter { Name = request.Name, Value = request.Value, Type = request.Type };
        Changed();
        return Task.FromResult(new PutParameterResponse());
    }

    private object Delete(DeleteParameterRequest request)
    {
        if (!Parameters.Remove(request.Name))
            return Task.FromException<DeleteParameterResponse>(new ParameterNotFoundException("no such parameter"));
        Changed();
        return Task.FromResult(new DeleteParameterResponse());
    }

    private void Changed()
    {
        Writes++;
        Wrote?.Invoke();
    }
}
