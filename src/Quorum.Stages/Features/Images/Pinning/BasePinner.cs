using System.Net;
using Quorum.Base.Clients.Docker;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Kibana;
using Quorum.Foundation;
using Quorum.Rollout;

namespace Quorum.Features.Images.Pinning;

/// <summary>
/// PinBaseImage: asks the base image's registry which digest its tag has now, checks the publisher's signature, and writes the digest into
/// base.lock.json.
/// </summary>
internal sealed class BasePinner(HttpClient http, IClock clock)
{
    internal DockerLogins Logins { get; init; } = DockerLogins.OfThisProcess;

    /// <param name="write">False in a dry run: only says what would be written.</param>
    /// <exception cref="StageException">
    /// The registry lacks the tag, requires a login, or cannot be reached; the file is unchanged.
    /// </exception>
    public async Task<StageOutcome> RunAsync(QuorumSettings settings, CancellationToken cancellation, bool write = true) =>
        (await PinAsync(settings, write, cancellation)).WithKibana(await PinKibanaAsync(settings, write, cancellation));

    // The workflow that refreshes the pins names no profile, so a pin that is there counts too.
    private async Task<StageOutcome?> PinKibanaAsync(QuorumSettings settings, bool write, CancellationToken cancellation)
    {
        var pins = BaseLock.Read(settings.Root);
        var kibana = settings.OfKibana;
        var hasOfficial = pins.HasRepositoryOf(settings.OfficialKibanaImage);
        var hasOwn = pins.HasRepositoryOf(kibana.BaseImage);
        if (!settings.Kibana && !hasOfficial && !hasOwn) return null;

        // A team whose mirror has only Elasticsearch goes on with the Kibana that it has.
        var keepsOfficial = hasOfficial && !hasOwn && !await OffersAsync(kibana.BaseImage, cancellation);
        if (keepsOfficial) kibana = kibana with { BaseImage = settings.OfficialKibanaImage };
        return await PinAsync(kibana, write, cancellation);
    }

    // Some registries ask for a login where they lack a repository.
    private Task<bool> OffersAsync(string reference, CancellationToken cancellation)
    {
        var (host, name, tag) = PublicRegistry.Split(reference);
        return AskAsync(host, async registry =>
        {
            using var answer = await registry.SendAsync(HttpMethod.Head, $"{name}/manifests/{tag}", cancellation);
            return answer.IsSuccessStatusCode;
        }, cancellation);
    }

    /// <summary>Pins one image, and leaves the pin of Kibana as it is.</summary>
    public async Task<StageOutcome> PinAsync(QuorumSettings settings, bool write, CancellationToken cancellation)
    {
        const string stage = "PinBaseImage";
        var image = settings.BaseImage;
        var digest = await FindAsync(image, cancellation)
            ?? throw new StageException(
                $"The registry {PublicRegistry.Split(image).Host} has no image {image}.",
                "Correct BaseImage or ElasticsearchVersion, or have the image copied to your mirror.");
        var signed = await SignedByAsync(settings, digest, cancellation);
        var before = BaseLock.Read(settings.Root).Images.GetValueOrDefault(image)?.Digest;
        (string, string)[] facts = [("base", image), ("digest", digest), ("before", before ?? "none"), ("signature", signed)];
        if (before == digest) return StageOutcome.Unchanged(stage, "the tag's current digest is already pinned", facts);
        if (!write) return StageOutcome.Planned(stage, "would write the tag's current digest into base.lock.json", facts);
        BaseLock.Write(settings.Root, image, digest, clock.Now);
        return StageOutcome.Changed(stage, "wrote the tag's current digest into base.lock.json; commit the file", facts);
    }

    /// <summary>
    /// NextPatch: configures the newest patch of the present minor that the registry has. A new minor or major is a person's decision.
    /// </summary>
    /// <exception cref="StageException">That patch has a known problem; nothing was changed.</exception>
    public async Task<StageOutcome> NextPatchAsync(QuorumSettings settings, CancellationToken cancellation, bool write = true)
    {
        const string stage = "NextPatch";
        var repository = settings.BaseImage[..settings.BaseImage.LastIndexOf(':')];
        var (newest, digest) = (ElasticsearchVersion.Parse(settings.ElasticsearchVersion), "");
        while (await FindAsync($"{repository}:{Next(newest)}", cancellation) is { } found) (newest, digest) = (Next(newest), found);
        if (digest.Length == 0) return StageOutcome.Unchanged(stage, $"the registry has no patch release after Elasticsearch {newest}");

        var refusal = settings.KnownVersions.Refusal([settings.ElasticsearchVersion], $"{newest}", settings.AllowVersions);
        if (refusal is not null) throw refusal.ToException();

        var signed = await SignedByAsync(settings, digest, cancellation);
        (string, string)[] facts =
        [
            ("before", settings.ElasticsearchVersion),
            ("signature", signed),
            ("release notes", $"https://github.com/elastic/elasticsearch/releases/tag/v{newest}"),
        ];
        if (!write) return StageOutcome.Planned(stage, $"would configure Elasticsearch {newest}", facts);
        var kibana = await PinKibanaAsync(settings with { ElasticsearchVersion = $"{newest}" }, write, cancellation);
        var parameters = Path.Combine(settings.Root, ".nuke", "parameters.json");
        var text = TextFile.ReadAll(parameters)
            .Replace($"\"{settings.ElasticsearchVersion}\"", $"\"{newest}\"", StringComparison.Ordinal)
            .Replace($"\"{settings.BaseImage}\"", $"\"{repository}:{newest}\"", StringComparison.Ordinal);
        File.WriteAllText(parameters, text);
        BaseLock.Write(settings.Root, $"{repository}:{newest}", digest, clock.Now);
        return StageOutcome.Changed(stage, $"Elasticsearch {newest} is configured: read its release notes and commit the change", facts)
            .WithKibana(kibana);

        static ElasticsearchVersion Next(ElasticsearchVersion version) => version with { Patch = version.Patch + 1 };
    }

    /// <param name="reference">Repository and tag, e.g. <c>docker.elastic.co/elasticsearch/elasticsearch:8.17.2</c>.</param>
    /// <returns><c>sha256:…</c> of the index, which covers both platforms; null when the registry lacks the tag.</returns>
    public Task<string?> FindAsync(string reference, CancellationToken cancellation)
    {
        var (host, name, tag) = PublicRegistry.Split(reference);
        return AskAsync(host, async registry =>
        {
            using var answer = await registry.SendAsync(HttpMethod.Head, $"{name}/manifests/{tag}", cancellation);
            if (answer.StatusCode == HttpStatusCode.NotFound) return null;
            if (answer.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
                throw new StageException(
                    $"{host} requires a login for {reference}, and the credentials are missing or were rejected.",
                    DockerLogins.HowToLogIn(host));
            var digest = answer.Headers.TryGetValues("Docker-Content-Digest", out var values) ? values.First() : "";
            return answer.IsSuccessStatusCode && BaseLock.Digest().IsMatch(digest)
                ? digest
                : throw new StageException(
                    $"The registry {host} returned no digest for {reference} (HTTP {(int)answer.StatusCode}).",
                    "Run the command again later, and check whether a proxy removes the Docker-Content-Digest header.");
        }, cancellation);
    }

    /// <returns>Who signed the digest, for the outcome.</returns>
    private Task<string> SignedByAsync(QuorumSettings settings, string digest, CancellationToken cancellation)
    {
        var (host, name, _) = PublicRegistry.Split(settings.BaseImage);
        if (!ImageSignature.Publishers.TryGetValue(host, out var key))
            return Task.FromResult($"not checked: no signing key is known for {host}");
        if (settings.SkipRules.Contains(ImageSignature.Rule)) return Task.FromResult("not checked: the check is listed in SkipRules");
        return AskAsync(host, async registry =>
        {
            await new ImageSignature(http, registry, key).RequireAsync(name, digest, cancellation);
            return $"by {key}";
        }, cancellation);
    }

    private async Task<T> AskAsync<T>(string host, Func<PublicRegistry, Task<T>> ask, CancellationToken cancellation)
    {
        try
        {
            return await ask(new PublicRegistry(http, host, Logins));
        }
        catch (Exception error) when (error is HttpRequestException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            throw new StageException(
                $"The registry {host} cannot be reached: {error.Message}",
                "Check the network and its proxy, then run the command again.",
                error);
        }
    }
}
