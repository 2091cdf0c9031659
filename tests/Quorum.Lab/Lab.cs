using System.Collections.Concurrent;
using Quorum.Foundation;
using Quorum.Local;
using Quorum.LocalCloud.Foundation;
using Quorum.Testing.Machine;

namespace Quorum.Testing;

/// <summary>A checkout with an embedded AWS of its own. This part opens, saves and ends it.</summary>
internal sealed partial class Lab : IAsyncDisposable
{
    public const string ClusterName = "quorum-test", DefaultProfile = "local";

    /// <summary>The test images of these versions have Elastic's security.</summary>
    public const string UsualVersion = "8.19.21", NextMajor = "9.5.3";

    private const string SimulatedVersion = "8.17.2";

    /// <summary>Far above what any story needs, so that one which hangs becomes a failure.</summary>
    private static readonly TimeSpan StoryLimit = TimeSpan.FromMinutes(30);

    /// <summary>The nodes start with the embedded AWS, and need a part of this time to recover their shards.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    /// <summary>Lies between two states, so that no name which SSM has just deleted is still blocked.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(5);

    private static readonly ConcurrentDictionary<(string Shape, Place), SavedState> Saved = new();

    private readonly MemoryMachine? _machine;
    private CancellationTokenSource _end = new();

    private Lab(Place place, MemoryMachine? machine)
    {
        Place = place;
        Copy = new(prefersMemory: place == Place.Memory);
        _machine = machine;
        Begin(StoryLimit);
    }

    public Place Place { get; }

    public bool IsReal => Place == Place.Real;

    /// <summary>The checkout. Outside memory, it also runs the compiled build as a process.</summary>
    public RepositoryCopy Copy { get; }

    /// <summary>Every wait of a story goes by this clock, so that it can run in virtual time.</summary>
    public IClock Clock => (IClock?)_machine?.Clock ?? SystemClock.Instance;

    public CancellationToken Cancellation => _end.Token;

    public bool IsUp => File.Exists(Path.Combine(Settings.LocalFolder, "pid"));

    /// <summary>The inside of the embedded AWS. Only a lab in memory has it.</summary>
    public World World => _machine!.WorldAt(Path.Combine(Clouds, Profile));

    /// <summary>Only a lab in memory has them.</summary>
    public Conditions Conditions => _machine!.Conditions;

    private string Clouds => At(".nuke/temp/local");

    private int Port => _machine?.Port ?? Copy.Port;

    public static async Task<Lab> OpenAsync(Shape shape, Place place = Place.Memory)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the lab has links and volumes as a POSIX machine has them");

        var lab = new Lab(place, place == Place.Memory ? await MemoryMachine.EnterAsync() : null);
        try
        {
            await lab.TakeAsync(shape);
            lab.ForgetPrinted();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Begins a piece of work with a limit of its own, even if the last one ran into its limit.</summary>
    public void Begin(TimeSpan limit)
    {
        _end.Dispose();
        _end = new(limit, Clock.Timers());
        ForgetPrinted();
    }

    /// <summary>Stops the embedded AWS, and reads the checkout.</summary>
    public async Task<SavedState> SaveAsync()
    {
        await StopCloudsAsync(forget: false);
        return SavedState.Read(Root, Clock.Now + Rest);
    }

    /// <summary>Goes back to a state of any lab in the same place, and starts the embedded AWS.</summary>
    public async Task RestoreAsync(SavedState state)
    {
        await StopCloudsAsync(forget: false);
        state.WriteTo(Root);
        if (_machine is null)
        {
            await MustAsync("LocalUp");
            await UntilAsync(IsWhole);
        }
        else
        {
            _machine.Reset(state.Time);
            await _machine.StartAsync(Copy.LocalFolder, Port);
            await Clock.Delay(Settling, CancellationToken.None);
        }
        Begin(StoryLimit);
    }

    /// <summary>With <c>auto</c>, a missing engine or image gives simulated nodes. A story on real nodes must not pass on those.</summary>
    public async Task RequireRealNodesAsync()
    {
        var cloud = await new LocalCloudProcess(Settings, Clock).FindAsync(Cancellation);
        PromiseBrokenException.Require(cloud?.Runtime == "containers", $"the test needs real nodes, and got {cloud?.RuntimeReason}");
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            _end.Dispose();
            await StopCloudsAsync(forget: true);
            await Copy.DisposeAsync();
        }
        finally
        {
            _machine?.Leave();
        }
    }

    private async Task TakeAsync(Shape shape)
    {
        if (Saved.TryGetValue((shape.Key, Place), out var state))
        {
            await RestoreAsync(state);
            return;
        }

        SetParameters(shape);
        if (shape.Steps is []) return;

        foreach (var step in shape.Steps) await step.Take(this);
        await UntilAsync(IsWhole);
        if (IsReal) await RequireRealNodesAsync();
        else await RestoreAsync(Saved[(shape.Key, Place)] = await SaveAsync());
    }

    private void SetParameters(Shape shape)
    {
        Copy.Configure(
            ("ClusterName", ClusterName), ("DeployRegion", "eu-central-1"), ("LocalPort", $"{Port}"), ("SlotsPerZone", "1"),
            ("LocalRuntime", "simulated"), ("ElasticsearchVersion", SimulatedVersion), ("SessionPlugin", "none"));

        // Users get real nodes by leaving LocalRuntime at auto, so the tests get them that way too.
        if (IsReal) Copy.Configure(("LocalRuntime", "auto"), ("ElasticsearchVersion", UsualVersion), ("VolumeSize", "20"));
        Copy.Configure(shape.Parameters);
    }

    /// <summary>Each profile has an embedded AWS of its own.</summary>
    private async Task StopCloudsAsync(bool forget)
    {
        CloseContexts();
        foreach (var folder in Directory.Exists(Clouds) ? Directory.GetDirectories(Clouds) : [])
        {
            Profile = Path.GetFileName(folder);
            if (_machine is not null) await _machine.StopAsync(folder);
            else await new LocalCloudProcess(Settings, Clock).StopAsync(forget, CancellationToken.None);
        }
        Profile = DefaultProfile;
    }
}
