namespace Quorum.Testing;

/// <summary>What a lab has when a story begins. On simulated nodes, each shape is made once in a process and saved.</summary>
/// <param name="Parameters">What the parameters file has before the first step, beside the lab's own.</param>
internal sealed record Shape((string Name, string Value)[] Parameters, (string Name, Func<Lab, Task> Take)[] Steps)
{
    /// <summary>A checkout of three slots, in which nothing has ever run.</summary>
    public static Shape Empty { get; } = new([], []);

    public static Shape Deployed { get; } = Empty.Then("deployed", lab => lab.MustAsync("Deploy"));

    /// <summary>A green cluster with the index <see cref="Lab.Books"/> and a snapshot of it.</summary>
    public static Shape Settled { get; } = Empty.With(("VolumeSize", "20")).Then("settled", SettleAsync);

    /// <summary>Shapes with the same key are the same.</summary>
    public string Key => $"{string.Join(' ', Parameters)} {string.Join(' ', Steps.Select(step => step.Name))}";

    public Shape With(params (string Name, string Value)[] parameters) => this with { Parameters = [.. Parameters, .. parameters] };

    /// <param name="step">It must leave a green cluster.</param>
    public Shape Then(string name, Func<Lab, Task> step) => this with { Steps = [.. Steps, (name, step)] };

    private static async Task SettleAsync(Lab lab)
    {
        // A node without a master opens its port only after this time.
        lab.Configure("discovery.initial_state_timeout: 2s");
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.MustAsync("Snapshot");
    }
}
