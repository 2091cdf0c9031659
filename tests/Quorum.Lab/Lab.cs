using System.Collections.Concurrent;
using Quorum.Base.Clients.Local;
using Quorum.Foundation;
using Quorum.LocalCloud.Foundation;
using Quorum.Testing.Machine;

namespace Quorum.Testing;

/// <summary>A test checkout with its own embedded AWS. This file opens, saves and disposes the lab.</summary>
internal sealed partial class Lab : IAsyncDisposable
{
    public const string ClusterName = "quorum-test", DefaultProfile = "local";

    /// <summary>Elasticsearch versions whose test images include the security features.</summary>
    public const string DefaultVersion = "8.19.21", NextMajor = "9.5.3";

    private const string SimulatedVersion = "8.17.2";

    /// <summary>The time limit that makes a hanging scenario fail. It is far longer than any scenario needs.</summary>
    private static readonly TimeSpan ScenarioLimit = TimeSpan.FromMinutes(30);

    /// <summary>How long to wait after the embedded AWS starts, so that the nodes can recover their shards.</summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The time that passes between saving and restoring a state, because SSM briefly blocks the names of deleted parameters.
    /// </summary>
    private static readonly TimeSpan RestoreDelay = TimeSpan.FromMinutes(5);

    private static readonly ConcurrentDictionary<(string Shape, LabMode), SavedState> SavedStates = new();

    private readonly MemoryMachine? _machine;
    private CancellationTokenSource _timeout = new();

    private Lab(LabMode mode, MemoryMachine? machine)
    {
        Mode = mode;
        Copy = new(prefersMemory: mode == LabMode.Memory);
        _machine = machine;
        BeginScenario(ScenarioLimit);
    }

    public LabMode Mode { get; }

    public bool IsReal => Mode == LabMode.Real;

    /// <summary>The checkout. Unless the lab is in memory, this object can also run the compiled build as a process.</summary>
    public RepositoryCopy Copy { get; }

    /// <summary>The clock that a scenario must use for every wait, so that the scenario can run in virtual time.</summary>
    public IClock Clock => (IClock?)_machine?.Clock ?? SystemClock.Instance;

    public CancellationToken Cancellation => _timeout.Token;

    public bool IsUp => File.Exists(Path.Combine(Settings.LocalFolder, "pid"));

    /// <summary>The internal state of the embedded AWS. Available only in an in-memory lab.</summary>
    public World World => _machine!.WorldAt(Path.Combine(CloudsFolder, Profile));

    /// <summary>The simulated network conditions. Available only in an in-memory lab.</summary>
    public NetworkConditions Conditions => _machine!.Conditions;

    private string CloudsFolder => PathOf(".nuke/temp/local");

    private int Port => _machine?.Port ?? Copy.Port;

    public static async Task<Lab> OpenAsync(Shape setup, LabMode mode = LabMode.Memory)
    {
        var lab = new Lab(mode, mode == LabMode.Memory ? await MemoryMachine.EnterAsync() : null);
        try
        {
            await lab.SetUpAsync(setup);
            lab.ClearTranscript();
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a new time limit, even if the previous limit was exceeded, and clears the recorded output.</summary>
    public void BeginScenario(TimeSpan limit)
    {
        _timeout.Dispose();
        _timeout = new(limit, Clock.Timers());
        ClearTranscript();
    }

    /// <summary>Stops the embedded AWS, and returns a copy of the checkout's files.</summary>
    public async Task<SavedState> SaveAsync()
    {
        await StopCloudsAsync(deleteState: false);
        return SavedState.Read(Root, Clock.Now + RestoreDelay);
    }

    /// <summary>Restores a saved state, and starts the embedded AWS. The state can come from any lab with the same <c>Place</c>.</summary>
    public async Task RestoreAsync(SavedState state)
    {
        await StopCloudsAsync(deleteState: false);
        state.WriteTo(Root);
        if (_machine is null)
        {
            await MustAsync("LocalUp");
            await UntilAsync(IsGreenAndComplete);
        }
        else
        {
            _machine.Reset(state.Time);
            await _machine.StartAsync(Copy.LocalFolder, Port);
            await Clock.Delay(SettleTime, CancellationToken.None);
        }
        BeginScenario(ScenarioLimit);
    }

    /// <summary>
    /// Fails unless the nodes are real. The <c>auto</c> runtime falls back to simulated nodes if Docker or the image is missing, and a test
    /// for real nodes must not pass in that case.
    /// </summary>
    public async Task RequireRealNodesAsync()
    {
        var cloud = await new LocalCloudProcess(Settings, Clock).FindAsync(Cancellation);
        GuaranteeViolatedException.Require(cloud?.Runtime == "containers", $"the test needs real nodes, and got {cloud?.RuntimeReason}");
    }

    public async ValueTask DisposeAsync()
    {
        try
        {
            _timeout.Dispose();
            await StopCloudsAsync(deleteState: true);
            await Copy.DisposeAsync();
        }
        finally
        {
            _machine?.Leave();
        }
    }

    private async Task SetUpAsync(Shape setup)
    {
        if (SavedStates.TryGetValue((setup.Key, Mode), out var state))
        {
            await RestoreAsync(state);
            return;
        }

        SetParameters(setup);
        if (setup.Steps is []) return;

        foreach (var step in setup.Steps) await step.Run(this);
        await UntilAsync(IsGreenAndComplete);
        if (IsReal) await RequireRealNodesAsync();
        else await RestoreAsync(SavedStates[(setup.Key, Mode)] = await SaveAsync());
    }

    private void SetParameters(Shape setup)
    {
        Copy.Configure(
            ("ClusterName", ClusterName), ("DeployRegion", "eu-central-1"), ("LocalPort", $"{Port}"), ("SlotsPerZone", "1"),
            ("LocalRuntime", "simulated"), ("ElasticsearchVersion", SimulatedVersion), ("SessionPlugin", "none"));

        // Users get real nodes by leaving LocalRuntime at auto, so the tests get them that way too.
        if (IsReal) Copy.Configure(("LocalRuntime", "auto"), ("ElasticsearchVersion", DefaultVersion), ("VolumeSize", "20"));
        Copy.Configure(setup.Parameters);
    }

    /// <summary>Stops the embedded AWS of every profile.</summary>
    private async Task StopCloudsAsync(bool deleteState)
    {
        CloseContexts();
        foreach (var folder in Directory.Exists(CloudsFolder) ? Directory.GetDirectories(CloudsFolder) : [])
        {
            Profile = Path.GetFileName(folder);
            if (_machine is not null) await _machine.StopAsync(folder);
            else await new LocalCloudProcess(Settings, Clock).StopAsync(deleteState, CancellationToken.None);
        }
        Profile = DefaultProfile;
    }
}
