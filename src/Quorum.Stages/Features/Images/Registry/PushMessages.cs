using Docker.DotNet.Models;
using Quorum.Base.Clients.Docker;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <summary>Reads the engine's push messages: one item per layer, and the rate of all of them.</summary>
internal sealed class PushMessages(IProgress<StageProgress> progress, IClock clock) : EngineMessages
{
    private const double BytesPerMiB = 1 << 20;

    private readonly Dictionary<string, (string State, long Bytes)> _layers = [];
    private readonly DateTimeOffset _started = clock.Now;

    /// <summary><c>sha256:…</c> as the registry confirmed it to the engine.</summary>
    public string? Digest { get; private set; }

    public int Pushed => _layers.Values.Count(layer => layer.State == "pushed");

    /// <summary>Number of layers that the registry already had.</summary>
    public int Present => _layers.Values.Count(layer => layer.State == "present");

    public override void Report(JSONMessage value)
    {
        base.Report(value);
        // Only the classic image store repeats the digest in an aux message. The containerd store and Podman have just this line.
        if (value.Status?.Split(' ') is [.., "digest:", var digest, "size:", _]) Digest = digest;
        Digest = Aux(value, "Digest") ?? Digest;
        var state = value.Status switch
        {
            "Pushing" => "pushing",
            "Pushed" => "pushed",
            "Layer already exists" or "Already exists" => "present",
            "Preparing" or "Waiting" => "waiting",
            ['M', 'o', 'u', 'n', 't', 'e', 'd', ' ', ..] => "present",
            _ => null,
        };
        if (state is null || value.ID is not { Length: > 0 } id) return;
        _layers[id] = (state, Math.Max(_layers.GetValueOrDefault(id).Bytes, value.Progress?.Current ?? 0));
        var sent = _layers.Values.Sum(layer => layer.Bytes) / BytesPerMiB;
        var rate = state == "pushing" ? $"{sent / Math.Max((clock.Now - _started).TotalSeconds, 1):0.0} MiB/s in total" : null;
        progress.Report(new($"layer {id}", state, state is "pushed" or "present" ? 1 : Fraction(value), rate));
    }
}
