using Quorum.Rehearsal.Checks;
using Quorum.Rehearsal.Faults;
using Quorum.Rehearsal.Scenarios;
using Quorum.Rehearsal.World;

namespace Quorum.Rehearsal.Running;

/// <summary>A world with the faults that strike it and the checks that watch it.</summary>
internal sealed class WatchedWorld
{
    public WatchedWorld(Scenario scenario, bool trace = false)
    {
        World = new SimWorld(scenario, trace);
        Trouble = new Troubles(World);
        Checks = new WorldChecks(World, Trouble);
        if (scenario.Weather is { } weather) Weather = new LoadGenerator(World, weather);
        Weather?.Begin();
        Shrinks = new(World);
        Shrinks.Begin();
    }

    public SimWorld World { get; }

    public Troubles Trouble { get; }

    public LoadGenerator? Weather { get; }

    public Shrinks Shrinks { get; }

    public WorldChecks Checks { get; }
}
