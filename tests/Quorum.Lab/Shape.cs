namespace Quorum.Testing;

/// <summary>
/// The initial state of a lab for a scenario. With simulated nodes, each state is created once per process and then reused.
/// </summary>
/// <param name="Parameters">Parameters that are set before the first step, in addition to the lab's defaults.</param>
internal sealed record Shape((string Name, string Value)[] Parameters, (string Name, Func<Lab, Task> Run)[] Steps)
{
    /// <summary>A checkout that is configured for three slots, and in which no command has run yet.</summary>
    public static Shape Empty { get; } = new([], []);

    public static Shape Deployed { get; } = Empty.Then("deployed", lab => lab.MustAsync("Deploy"));

    /// <summary>A green cluster with the index <see cref="Lab.Books"/> and a snapshot of it.</summary>
    public static Shape WithBooks { get; } = Empty.With(("VolumeSize", "20")).Then("settled", DeployWithBooksAsync);

    /// <summary>The cache key. Shapes with the same key share one saved state.</summary>
    public string Key => $"{string.Join(' ', Parameters)} {string.Join(' ', Steps.Select(step => step.Name))}";

    public Shape With(params (string Name, string Value)[] parameters) => this with { Parameters = [.. Parameters, .. parameters] };

    /// <param name="step">The setup step, which must leave the cluster green.</param>
    public Shape Then(string name, Func<Lab, Task> step) => this with { Steps = [.. Steps, (name, step)] };

    private static async Task DeployWithBooksAsync(Lab lab)
    {
        // A node without a master opens its port only after this time.
        lab.SetNodeSetting("discovery.initial_state_timeout: 2s");
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    }
}
