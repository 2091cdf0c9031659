using System.Reflection;
using Pulumi;
using Quorum.Infra.Components;

namespace Quorum.Infra;

/// <summary>Defines the Pulumi program that is used by deployments, the tests and the graph export.</summary>
public static class InfraProgram
{
    /// <summary>Configuration namespace: the project's name in Pulumi.yaml.</summary>
    internal const string Project = "quorum";

    /// <summary>
    /// The compiled program from <c>infra/</c>, loaded from the build's output folder. Null if the build does not reference it.
    /// </summary>
    internal static Assembly? TeamAssembly { get; } = LoadTeamAssembly();

    /// <summary>
    /// Runs the Pulumi program. It defines the cluster, then adds the resources of your <see cref="IOwnResources"/> classes.
    /// </summary>
    /// <returns>The exit code.</returns>
    public static Task<int> RunAsync() =>
        Deployment.RunAsync(() => DefineAsync(Configuration(), options: null, OwnResourcesOf(Assembly.GetEntryAssembly())));

    /// <exception cref="RunException">The configuration is wrong; every problem is listed.</exception>
    internal static InfraConfig Configuration()
    {
        var config = new Pulumi.Config(Project);
        try
        {
            return InfraConfig.FromKeys(config.Get);
        }
        catch (InfraConfigException error)
        {
            throw new RunException(error.Message);
        }
    }

    /// <returns>The stack's outputs, which the pipeline reads as <c>InfraOutputs</c>.</returns>
    internal static async Task<IDictionary<string, object?>> DefineAsync(
        InfraConfig config, ComponentResourceOptions? options = null, params IReadOnlyList<IOwnResources> teamResources)
    {
        // Run the team's Pulumi transformations before Quorum's own, so that the stack's JSON export includes the team's changes.
        options ??= new();
        foreach (var (position, teamResource) in teamResources.Index())
            options.ResourceTransformations.Insert(position, resource => teamResource.Transform(config, resource));

        var cluster = await Cluster.CreateAsync(config, options);
        foreach (var teamResource in teamResources) teamResource.AddTo(cluster);

        return cluster.Outputs;
    }

    internal static List<IOwnResources> OwnResourcesOf(Assembly? program) =>
    [
        .. from type in program?.GetTypes() ?? []
           where !type.IsAbstract && type.IsAssignableTo(typeof(IOwnResources))
           select (IOwnResources)Activator.CreateInstance(type)!,
    ];

    private static Assembly? LoadTeamAssembly()
    {
        var file = Path.Combine(AppContext.BaseDirectory, "Infra.dll");
        return File.Exists(file) ? Assembly.LoadFrom(file) : null;
    }
}
