using System.Text.Json;
using Amazon.ECR;
using Amazon.ECR.Model;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Features.Images.Registry;

/// <param name="Until">Last day of the exception. Afterwards the finding blocks again, so that somebody reviews it.</param>
internal sealed record ScanException(string Name, DateOnly Until, string Reason)
{
    public const string FileName = "scan-exceptions.json";

    private static readonly JsonSerializerOptions Json = new(JsonFormats.Strict) { AllowTrailingCommas = true };

    /// <summary>Those in <c>scan-exceptions.json</c> beside the Dockerfile, if there is one.</summary>
    /// <exception cref="StageException">The file is not a list of name, until (yyyy-MM-dd) and reason.</exception>
    public static IReadOnlyList<ScanException> Read(string imageFolder)
    {
        var file = Path.Combine(imageFolder, FileName);
        if (!File.Exists(file)) return [];
        try
        {
            var exceptions = JsonSerializer.Deserialize<List<ScanException>>(JsonText.ReadFile(file), Json) ?? [];
            return exceptions.Find(exception => string.IsNullOrWhiteSpace(exception.Reason)) is { } silent
                ? throw new JsonException($"the exception for {silent.Name} gives no reason")
                : exceptions;
        }
        catch (JsonException error)
        {
            throw new StageException(
                $"{file} cannot be used: {LockFile.Why(error)}",
                """Write the file as a list of {"name": "CVE-…", "until": "yyyy-MM-dd", "reason": "…"}.""",
                error);
        }
    }
}

/// <summary>Waits for ECR's scan of the pushed image and refuses an image with critical findings.</summary>
internal sealed class ScanGate(IAmazonECR ecr, IClock clock, IReadOnlyList<ScanException> exceptions)
{
    /// <summary>Any other severity blocks: CRITICAL, and one that is not known here.</summary>
    private static readonly string[] Passing = ["INFORMATIONAL", "UNDEFINED", "UNTRIAGED", "LOW", "MEDIUM", "HIGH"];

    private const int ShownFindings = 20;

    /// <summary>Whose image it is.</summary>
    internal string Product { get; init; } = "elasticsearch";

    // A scan starts some time after the push. An older image may have no scan at all.
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(3), StartLimit = TimeSpan.FromSeconds(30), Limit = TimeSpan.FromMinutes(5);

    // Amazon Inspector calls a scan complete before its findings are there, and they arrive bit by bit.
    private static readonly TimeSpan FirstFindingWithin = TimeSpan.FromSeconds(30), NextFindingWithin = TimeSpan.FromSeconds(15);

    /// <returns>One clause for the summary: the findings, or why there was no scan.</returns>
    /// <exception cref="StageException">A finding blocks, or the scan took too long.</exception>
    public async Task<string> RequireAsync(
        string repository, string digest, bool justPushed, IProgress<StageProgress> progress, CancellationToken cancellation)
    {
        (int Count, DateTimeOffset Since)? seen = null;
        var status = ScanStatus.PENDING;
        await foreach (var waited in new Wait("ECR's scan of the image", Limit, Poll, clock).PollsAsync(cancellation))
        {
            var (scan, findings, isBasic) = await FindingsAsync(repository, digest, cancellation);
            if (scan is null && (!justPushed || waited >= StartLimit)) return "not scanned: the registry has no scan of this image";
            status = scan?.Status ?? ScanStatus.PENDING;
            if (status == ScanStatus.COMPLETE || status == ScanStatus.ACTIVE)
            {
                var verdict = Judge(repository, findings);
                if (isBasic || (findings.Count > 0 && !justPushed)) return verdict;
                if (seen?.Count != findings.Count) seen = (findings.Count, clock.Now);
                if (clock.Now - seen.Value.Since >= (findings.Count == 0 ? FirstFindingWithin : NextFindingWithin)) return verdict;
                status = ScanStatus.IN_PROGRESS;
            }
            if (status != ScanStatus.PENDING && status != ScanStatus.IN_PROGRESS)
                return $"not scanned: {status.Value} {scan?.Description}".TrimEnd();
            progress.Report(new("scan", status.Value.ToLowerInvariant()));
        }
        throw new StageException(
            $"The scan of {repository}@{digest} is still {status.Value} after {Limit.TotalMinutes:0} minutes.",
            $"The image is already pushed. To continue waiting for the scan, run {Advice.Rerun}");
    }

    internal static ScanGate For(StageContext context, QuorumSettings settings) =>
        new(context.Aws.Ecr, context.Clock, ScanException.Read(settings.ImageFolder)) { Product = settings.Product };

    /// <summary>ECR scans the image of each platform, and not the index over them.</summary>
    internal async Task<string> RequireEachAsync(
        QuorumSettings settings, IReadOnlyList<ImagePart> parts, bool justPushed, IProgress<StageProgress> progress,
        CancellationToken cancellation)
    {
        var repository = new EcrRepository(ecr, settings);
        var results = new List<string>();
        foreach (var part in parts)
        {
            if (await repository.ImageAsync(part.Tag, cancellation) is not { } image) continue;

            var found = await RequireAsync(settings.RepositoryName, image.ImageDigest, justPushed, progress, cancellation);
            results.Add(parts.Count == 1 ? found : $"{part.Platform}: {found}");
        }

        return string.Join("; ", results);
    }

    private string Judge(string repository, IReadOnlyList<(string Name, string Severity)> findings)
    {
        var today = DateOnly.FromDateTime(clock.Now.UtcDateTime);
        var ends = exceptions.ToLookup(exception => exception.Name, exception => exception.Until);
        var blocking = findings.Where(each => !Passing.Contains(each.Severity) && !ends[each.Name].Any(until => until >= today)).ToList();
        if (blocking.Count > 0)
        {
            var shown = blocking.Take(ShownFindings).Select(finding =>
                $"  {finding.Severity} {finding.Name}"
                    + string.Concat(ends[finding.Name].Select(end => $" (its exception expired on {end:yyyy-MM-dd})")));
            throw new StageException(
                string.Join(
                    Environment.NewLine,
                    [$"The deployment is blocked by {Words.Count(blocking.Count, "scan finding")} in {repository}:", .. shown]),
                $"Use a base image without these findings ({Advice.To("PinBaseImage")}), or add an exception for each finding, "
                    + $"with an expiry date and a reason, in images/{Product}/{ScanException.FileName}.");
        }

        if (findings.Count == 0) return "scanned, no findings";
        var counts = findings.CountBy(finding => finding.Severity).OrderBy(count => count.Key, StringComparer.Ordinal);
        return $"scanned, {string.Join(", ", counts.Select(count => $"{count.Value} {count.Key}"))}, none blocking";
    }

    private async Task<(ImageScanStatus? Status, List<(string Name, string Severity)> Findings, bool IsBasic)> FindingsAsync(
        string repository, string digest, CancellationToken cancellation)
    {
        var findings = new List<(string, string)>();
        var request = new DescribeImageScanFindingsRequest { RepositoryName = repository, ImageId = new() { ImageDigest = digest } };
        try
        {
            while (true)
            {
                var page = await ecr.DescribeImageScanFindingsAsync(request, cancellation);
                // Basic and enhanced scanning have a list each.
                foreach (var finding in page.ImageScanFindings?.Findings ?? [])
                    findings.Add((finding.Name, finding.Severity?.Value ?? "UNDEFINED"));
                foreach (var finding in page.ImageScanFindings?.EnhancedFindings ?? [])
                    findings.Add((finding.PackageVulnerabilityDetails?.VulnerabilityId ?? finding.Title, finding.Severity ?? "UNDEFINED"));
                request.NextToken = page.NextToken;
                var isBasic = page.ImageScanFindings is { Findings.Count: > 0 } or { FindingSeverityCounts: { }, EnhancedFindings: null };
                if (page.NextToken is null) return (page.ImageScanStatus, findings, isBasic);
            }
        }
        catch (ScanNotFoundException)
        {
            return (null, findings, false);
        }
    }
}
