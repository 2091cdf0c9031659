using Amazon.EC2.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Elasticsearch;
using Quorum.Base.Clients.Pricing;
using Quorum.Base.Clients.Registry;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Base.Stack.Costs;
using Quorum.Base.Stack.Graph;
using Quorum.Features.Images.Registry;
using Quorum.Foundation;

namespace Quorum.Operations.Destroying;

/// <summary>
/// Finds the resources that remain in the account after Destroy. A failed read is reported, but does not fail the command.
/// </summary>
internal sealed class RemainingResourceReader(StageContext context, CancellationToken cancellation)
{
    public const string PriceOfS3 = "about 0.023 USD a month for each GB";

    private const string PriceOfEcr = "about 0.10 USD a month for each GB", UnknownPrice = "the price is unknown";
    private const int ParametersPerCall = 10, TagsPerCall = 100;

    private QuorumSettings Settings => context.Settings;

    /// <param name="keptUrns">The resources that Destroy keeps. In a dry run, all other resources of the stack are treated as
    /// deleted.</param>
    public async Task<List<RemainingResource>> ReadAsync(ResourceGraph stack, IReadOnlyList<string> keptUrns)
    {
        Product[] products = [Product.VolumeGiB, Product.VolumeIops, Product.VolumeThroughput, Product.KmsKey];
        var prices = await Prices.ForAsync(Settings, context.Clock, products, cancellation);
        return
        [
            .. KeptStackResources(stack, keptUrns, prices),
            .. await TryReadAsync("the volumes", () => VolumesAsync(stack, prices), mayKeepData: true),
            .. await TryReadAsync("the parameters", ParametersAsync),
            .. await TryReadAsync("the images", () => ImagesAsync(Settings.RepositoryName)),
            .. await TryReadAsync("Kibana's images", () => ImagesAsync(Settings.Infra.KibanaRepositoryName)),
        ];
    }

    private static IEnumerable<RemainingResource> KeptStackResources(ResourceGraph stack, IReadOnlyList<string> keptUrns, Prices prices)
    {
        foreach (var type in DestroyPlan.KeptTypes)
        {
            var kept = stack.OfType(type).IntersectBy(keptUrns, resource => resource.Urn).ToList();
            if (kept.Count == 0) continue;

            var items = BilledItems.Of(stack with { Resources = [.. kept] });
            var cost = items.Aggregate((decimal?)0, (sum, item) => sum + item.Cost(prices));
            var names = Words.List(kept.Select(resource => resource.Name).Order(StringComparer.Ordinal));
            var price = type == AwsTypes.Bucket ? PriceOfS3 : MonthlyPriceText(cost, prices);
            yield return new(names, price) { KeepsData = type is AwsTypes.Volume or AwsTypes.Bucket };
        }
    }

    private async Task<RemainingResource[]> VolumesAsync(ResourceGraph stack, Prices prices)
    {
        var request = new DescribeVolumesRequest { Filters = [new($"tag:{TaggedInstances.ClusterTag}", [Settings.ClusterName])] };
        var response = await context.Aws.Ec2.DescribeVolumesAsync(request, cancellation);
        var bySlot = (response.Volumes ?? [])
            .Where(volume => volume.State?.Value is not ("deleting" or "deleted") && !TaggedInstances.CameWithItsInstance(volume))
            .GroupBy(volume => volume.Tags.Value(TaggedInstances.SlotTag) ?? "");

        // List only the volumes that are outside the Pulumi stack, such as a duplicate that was restored from an EBS snapshot.
        var outsideStack = bySlot.Where(slot => slot.Count() > 1 || stack.Named(DriftGuard.VolumeOf(slot.Key)) is null)
            .SelectMany(slot => slot)
            .ExceptBy(stack.OfType(AwsTypes.Volume).Select(volume => volume.Id), volume => volume.VolumeId);
        return [.. outsideStack.Select(volume => Describe(volume, prices))];
    }

    private static RemainingResource Describe(Volume volume, Prices prices)
    {
        var (id, price) = (volume.VolumeId, MonthlyPriceText(volume.Size * prices.PriceOf(Product.VolumeGiB), prices));
        var belongsToSlot = volume.Tags.Value(TaggedInstances.SlotTag) is not null;
        if (belongsToSlot || volume.Tags.Value(ReplacedVolumes.Tag) is not { } slot)
            return new($"the volume {id}, {volume.Size} GiB, which is not in the stack", price) { KeepsData = belongsToSlot };

        var what = $"the replaced volume {id} of {slot}, {volume.Size} GiB";
        return new(what, price) { DeleteCommands = [ShellCommand.Of($"aws ec2 delete-volume --volume-id {id}")] };
    }

    private async Task<RemainingResource[]> ParametersAsync()
    {
        var store = new SecretStore(context.Aws.Ssm, Redaction.Shared);
        var paths = new SecretNames(Settings.ParameterPath, Settings.ClusterName);
        string[] names = [.. await store.NamesAsync(paths.Path, cancellation), .. await store.NamesAsync(paths.CaPath, cancellation)];
        if (names is []) return [];

        var what = $"{Words.Count(names.Length, "parameter")} under {paths.Path} and {paths.CaPath}";
        var deletions = names.Chunk(ParametersPerCall).Select(batch => ShellCommand.Of("aws ssm delete-parameters --names").With(batch));
        return [new(what, "free, or 0.05 USD a month for each parameter over 4 KB") { DeleteCommands = [.. deletions] }];
    }

    private async Task<RemainingResource[]> ImagesAsync(string repository)
    {
        var ecr = context.Aws.Ecr;
        if (await new EcrRepository(ecr, Settings with { RepositoryName = repository }).FindAsync(cancellation) is null) return [];

        var images = await new ImageRetention(ecr, repository).TaggedAsync(cancellation);
        var (ownTags, isShared) = ImageRetention.ShareOf(Settings.ClusterName, [.. images.SelectMany(image => image.ImageTags ?? [])]);
        var size = Words.Size(images.Sum(image => image.ImageSizeInBytes ?? 0));
        var what = $"up to {size} of images in the repository {repository}";
        string[] registryOptions = ["--registry-id", Settings.AccountId, "--repository-name", repository];
        if (!isShared) return
        [
            new(what, PriceOfEcr) { DeleteCommands = [ShellCommand.Of("aws ecr delete-repository --force").With(registryOptions)] },
        ];

        var deletions = ownTags.Select(tag => $"imageTag={tag}").Chunk(TagsPerCall)
            .Select(tags => ShellCommand.Of("aws ecr batch-delete-image --image-ids").With(tags).With(registryOptions));
        return [new($"{what} (keep the repository itself, because others may use it)", PriceOfEcr) { DeleteCommands = [.. deletions] }];
    }

    private async Task<RemainingResource[]> TryReadAsync(string what, Func<Task<RemainingResource[]>> read, bool mayKeepData = false)
    {
        try
        {
            return await AwsFailures.Classify(what, read, cancellation);
        }
        catch (Exception failure) when (failure.IsRemoteFailure)
        {
            return [new($"{what} could not be read ({failure.Message})", UnknownPrice) { KeepsData = mayKeepData }];
        }
    }

    private static string MonthlyPriceText(decimal? cost, Prices prices) => cost switch
    {
        null => UnknownPrice,
        0 => "free",
        _ => $"{Prices.Format(cost.Value)} a month at the prices of {prices.Region}",
    };
}
