using Quorum.Stories.BadDays;
using Quorum.Foundation;
using Quorum.Testing.Machine;
using Quorum.LocalCloud;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Host;

namespace Quorum.Stories.Interruptions;

/// <summary>All files of a checkout whose embedded AWS was stopped, and the time at which it starts again.</summary>
internal sealed record SavedState(IReadOnlyDictionary<string, byte[]> Files, string[] Folders, DateTimeOffset Time);

/// <summary>A checkout with its embedded AWS in this process. It can go back to any state that it has saved.</summary>
internal sealed class Checkout(MemoryMachine machine) : IAsyncDisposable
{
    /// <summary>The nodes start with the embedded AWS, and need a part of this time to recover their shards.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);

    /// <summary>Lies between two states, so that no name which SSM has just deleted is still blocked.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromMinutes(5);

    private LocalCloudHost? _host;

    public Lab Lab { get; } = new("simulated", CancellationToken.None) { Clock = machine.Clock };

    public World World => _host!.World;

    /// <summary>Returns a checkout of three slots, in which nothing was ever deployed.</summary>
    public SavedState Clone(string repository)
    {
        Lab.Copy(Path.Combine(repository, "images"), Lab.At("images"));
        Directory.CreateDirectory(Lab.At(".nuke"));
        File.Copy(Path.Combine(repository, Lab.ParameterFile), Lab.At(Lab.ParameterFile));
        Lab.Set("ClusterName", Lab.ClusterName);
        Lab.Set("LocalPort", $"{machine.Port}");
        Lab.Set("LocalRuntime", "simulated");
        Lab.Set("SlotsPerZone", "1");
        Lab.Set("VolumeSize", "20");
        return ReadFiles();
    }

    public async Task<SavedState> SaveAsync()
    {
        await StopAsync();
        return ReadFiles();
    }

    public async Task OpenAsync(SavedState state)
    {
        await StopAsync();
        Directory.Delete(Lab.Root, recursive: true);
        foreach (var folder in state.Folders) Directory.CreateDirectory(folder);
        foreach (var (file, content) in state.Files) File.WriteAllBytes(file, content);

        Redaction.Shared.Forget();
        machine.Clock.Reset(state.Time);
        var folderOfAws = Lab.Settings.LocalFolder;
        var options = new HostOptions(
            folderOfAws, machine.Port, "simulated", HostOptions.DefaultIdleTimeout, Background: false, Seed: 1);
        _host = await LocalCloudHost.StartAsync(options with { Machine = machine }, Areas.All);
        await machine.Clock.Delay(Settling, CancellationToken.None);
        Lab.ForgetPrinted();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Lab.DisposeAsync();
    }

    private SavedState ReadFiles() => new(
        Directory.GetFiles(Lab.Root, "*", SearchOption.AllDirectories).ToDictionary(file => file, File.ReadAllBytes),
        Directory.GetDirectories(Lab.Root, "*", SearchOption.AllDirectories),
        machine.Clock.Now + Rest);

    private async Task StopAsync()
    {
        if (_host is not null) await _host.DisposeAsync();
        _host = null;
    }
}
