namespace Quorum.Stories.Real;

/// <summary>A story that is played on real nodes.</summary>
/// <param name="Name">As given to <c>--trials</c>.</param>
internal sealed record RealTrial(string Name, string Promise, Func<Lab, Task<Sight>> Play)
{
    /// <summary>Trials with the same name here follow each other on one cluster.</summary>
    public string Cluster { get; init; } = "";

    public Shape Shape { get; init; } = Shape.Empty;

    /// <summary>The trial that must have held on that cluster before. It is played too when it was not chosen.</summary>
    public string? Needs { get; init; }

    /// <summary>The cluster is put back into its shape before this trial.</summary>
    public bool BeginsSettled { get; init; }

    /// <summary>The data streams of earlier trials may stay when the cluster is put back.</summary>
    public bool KeepsStreams { get; init; }

    /// <summary>A node must give this warning, because the trial's own indices have something deprecated.</summary>
    public string? PlantedWarning { get; init; }

    /// <summary>Plays a story of a class whose tests have simulated nodes.</summary>
    public static RealTrial Of<T>(string name, string promise, Func<T, Task> story) where T : Story, new() =>
        new(name, promise, async lab =>
        {
            await story(new T { Lab = lab });
            return new(promise);
        });
}
