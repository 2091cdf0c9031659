using System.Reflection;
using Pulumi;
using Quorum.Infra.Components;

namespace Quorum.Infra;

/// <summary>The program as the engine, a test and the graph export run it.</summary>
public static class InfraProgram
{
    /// <summary>Configuration namespace: the project's name in Pulumi.yaml.</summary>
    public const string Project = "quorum";

    /// <summary>The program in <c>infra/</c>, as the build has it beside itself. Null in a build that does not refer to it.</summary>
    internal static Assembly? OfTheBuild { get; } =
        Path.Combine(AppContext.BaseDirectory, "Infra.dll") is var file && File.Exists(file) ? Assembly.LoadFrom(file) : null;

    /// <summary>Defines the cluster and the calling program's <see cref="IOwnResources"/> for Pulumi's engine.</summary>
    /// <returns>The exit code.</returns>
    public static Task<int> RunAsync() => Deployment.RunAsync(() => DefineAsync(Configuration(), null, Assembly.GetEntryAssembly()));

    /// <exception cref="RunException">The configuration is wrong; every problem is listed.</exception>
    public static InfraConfig Configuration()
    {
        var config = new Config(Project);
        try
        {
            return InfraConfig.FromKeys(config.Get);
        }
        catch (InfraConfigException error)
        {
            throw new RunException(error.Message);
        }
    }

    /// <returns>The stack's outputs, see <c>InfraOutputs</c> of the pipeline.</returns>
    public static Task<IDictionary<string, object?>> DefineAsync(InfraConfig config, ComponentResourceOptions? options = null) =>
        DefineAsync(config, options, program: null);

    internal static async Task<IDictionary<string, object?>> DefineAsync(
        InfraConfig config, ComponentResourceOptions? options, Assembly? program)
    {
        var cluster = await Cluster.CreateAsync(config, options);
        foreach (var type in program?.GetTypes().Where(type => !type.IsAbstract && type.IsAssignableTo(typeof(IOwnResources))) ?? [])
            ((IOwnResources)Activator.CreateInstance(type)!).AddTo(cluster);
        return cluster.Outputs;
    }
}
