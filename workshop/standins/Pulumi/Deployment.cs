using System.Collections.Concurrent;
using System.Collections.Immutable;
using Pulumi.Testing;

namespace Pulumi;

public static class Deployment
{
    private const string BuiltWithoutPackages =
        "error: this program was built without the packages Pulumi and Pulumi.Aws, only with what is needed to plan and test it; " +
        "to run it under the engine, build it with them: QUORUM_PACKAGES=real";

    private const string WithoutEngine = "error: Program run without the Pulumi engine available; re-run using the `pulumi` CLI";

    // Several programs may run side by side.
    private static readonly AsyncLocal<DeploymentInstance?> Current = new();

    /// <exception cref="InvalidOperationException">No program is running.</exception>
    public static DeploymentInstance Instance =>
        Current.Value ?? throw new InvalidOperationException("Trying to acquire Deployment.Instance before 'Run' was called.");

    public static async Task<int> RunAsync(Func<Task<IDictionary<string, object?>>> func)
    {
        var isUnderEngine = Environment.GetEnvironmentVariable("PULUMI_MONITOR") is { Length: > 0 };
        await Console.Error.WriteLineAsync(isUnderEngine ? BuiltWithoutPackages : WithoutEngine);
        return 1;
    }

    public static async Task<(ImmutableArray<Resource> Resources, IDictionary<string, object?> Outputs)> TestAsync(
        IMocks mocks, TestOptions options, Func<Task<IDictionary<string, object?>>> func)
    {
        var run = Current.Value = new(mocks, options);
        try
        {
            var outputs = await func();
            return ([.. await run.EndAsync()], outputs);
        }
        catch (Exception error) when (error is not RunException)
        {
            throw new RunException($"Running program '{AppContext.BaseDirectory}' failed with an unhandled exception:\n{error}", error);
        }
    }
}

public sealed class DeploymentInstance
{
    private readonly IMocks mocks;
    private readonly ConcurrentQueue<(Resource Resource, Task Registration)> resources = new();

    internal DeploymentInstance(IMocks mocks, TestOptions options) => (this.mocks, StackName) = (mocks, options.StackName ?? "stack");

    public string StackName { get; }

    internal async Task<IReadOnlyDictionary<string, object>> InvokeAsync(string token, InvokeArgs args) =>
        (IReadOnlyDictionary<string, object>)await mocks.CallAsync(new() { Token = token, Args = await Serializer.ArgsAsync(args) });

    internal Task<(string? Id, IReadOnlyDictionary<string, object> State)> RegisterAsync(
        Resource resource, ResourceArgs args, ResourceOptions options)
    {
        var registration = AskAsync();
        resources.Enqueue((resource, registration));
        return registration;

        async Task<(string?, IReadOnlyDictionary<string, object>)> AskAsync()
        {
            await options.DependsOn.ToOutput().Data;
            var (id, state) = await mocks.NewResourceAsync(new()
            {
                Type = resource.GetResourceType(), Name = resource.GetResourceName(), Inputs = await Serializer.ArgsAsync(args),
            });
            return (id, (IReadOnlyDictionary<string, object>)state);
        }
    }

    internal async Task<IEnumerable<Resource>> EndAsync()
    {
        await Task.WhenAll(resources.Select(each => each.Registration));
        return resources.Select(each => each.Resource);
    }
}

/// <summary>Its message is shown without a stack trace.</summary>
public class RunException(string message, Exception? innerException = null) : Exception(message, innerException);
