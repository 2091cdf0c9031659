using System.Text.Json.Nodes;
using Amazon.ECR.Model;
using CsCheck;
using Quorum.Base.Clients.Registry;
using Quorum.Features.Images.Content;
using Quorum.Features.Images.Registry;

namespace Quorum.Tests.Features.Images.Registry;

public sealed class LifecyclePolicyTests
{
    /// <summary>A model of a repository and a cluster for the lifecycle policy. It reads the rules from the text that ECR gets.</summary>
    private sealed class World(string policy)
    {
        private readonly JsonArray rules = JsonNode.Parse(policy)!["rules"]!.AsArray();
        private readonly List<ImageDetail> images = [];
        private DateTime now = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        private int pushes;

        public string? Running { get; private set; }

        public string? Rollback { get; private set; }

        public int Expired { get; private set; }

        public bool Holds => Has(Running) && Has(Rollback);

        public ImageDetail Push()
        {
            now += TimeSpan.FromMinutes(1);
            var image = new ImageDetail
            {
                ImageDigest = $"sha256:{++pushes}",
                ImageTags = [$"{ContentTag.Prefix}{pushes}"],
                ImagePushedAt = now,
            };
            images.Add(image);
            return image;
        }

        public void Deploy(ImageDetail image, bool succeeds)
        {
            // PushToEcr keeps the image and releases unused ones. Then comes the roll.
            var keep = LifecyclePolicy.KeepTag(image.ImageTags.First(tag => tag.StartsWith(ContentTag.Prefix, StringComparison.Ordinal)));
            if (!image.ImageTags.Contains(keep)) image.ImageTags.Add(keep);
            string[] inUse = [.. new[] { Running, Rollback, image.ImageDigest }.OfType<string>()];
            foreach (var tag in ImageRetention.Releasable(images.Where(Kept), inUse, cluster: null))
                images.ForEach(other => other.ImageTags.Remove(tag));
            if (succeeds && Running != image.ImageDigest) (Rollback, Running) = (Running, image.ImageDigest);
        }

        public void Do(int kind, int pick)
        {
            var tagged = images.Where(image => image.ImageTags.Count > 0).ToList();
            switch (kind)
            {
                case 0: Deploy(Push(), succeeds: true); break;
                case 1: Deploy(Push(), succeeds: false); break;
                case 2: for (var push = 0; push <= pick % 30; push++) Push(); break;
                case 3 when tagged.Count > 0: Deploy(tagged[pick % tagged.Count], succeeds: pick % 3 > 0); break;
                case 4 when Rollback is not null: (Running, Rollback) = (Rollback, Running); break;
                case 5: now += TimeSpan.FromDays(pick); break;
                case 6: Push().ImageTags.Clear(); break;
                default: Housekeeping(); break;
            }
        }

        public void Housekeeping()
        {
            var gone = new List<ImageDetail>();
            var claimed = new HashSet<ImageDetail>();
            foreach (var rule in rules.OrderBy(rule => rule!["rulePriority"]!.GetValue<int>()))
            {
                var selection = rule!["selection"]!;
                var prefix = selection["tagPrefixList"]?[0]?.GetValue<string>();
                var selected = images.Where(image =>
                        prefix is null
                            ? image.ImageTags.Count == 0
                            : image.ImageTags.Any(tag => tag.StartsWith(prefix, StringComparison.Ordinal)))
                                .OrderByDescending(image => image.ImagePushedAt)
                                .ToList();
                var count = selection["countNumber"]!.GetValue<int>();
                var marked =
                    selection["countType"]!.GetValue<string>() == "imageCountMoreThan"
                        ? selected.Skip(count)
                        : selected.Where(image => now - image.ImagePushedAt > TimeSpan.FromDays(count));
                gone.AddRange(marked.Where(image => !claimed.Contains(image)));
                claimed.UnionWith(selected);
            }

            Expired += images.RemoveAll(gone.Contains);
        }

        private bool Has(string? digest) => digest is null || images.Any(image => image.ImageDigest == digest);

        private static bool Kept(ImageDetail image) =>
            image.ImageTags.Any(tag => tag.StartsWith(LifecyclePolicy.KeepPrefix, StringComparison.Ordinal));
    }

    private static readonly Gen<(int, int)[]> Histories = Gen.Select(Gen.Int[0, 8], Gen.Int[0, 60]).Array[1, 120];

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Text_AnyHistory_NeverExpiresTheRunningOrTheRollbackImage()
    {
        var expired = 0;
        Histories.Seeded().Sample(
            history =>
            {
                var world = new World(LifecyclePolicy.Text);
                foreach (var (kind, pick) in history)
                {
                    world.Do(kind, pick);
                    if (!world.Holds) return false;
                }

                Interlocked.Add(ref expired, world.Expired);
                return true;
            },
            iter: 2000);
        // The property is only meaningful when images do expire.
        Assert.True(expired > 1000, $"only {expired} images expired in all histories");
    }

    [Fact]
    public void Text_WithoutTheFirstRule_ExpiresTheRunningImage()
    {
        var text = JsonNode.Parse(LifecyclePolicy.Text)!;
        text["rules"]!.AsArray().RemoveAt(0);
        var world = new World(text.ToJsonString());
        world.Deploy(world.Push(), succeeds: true);
        for (var push = 0; push < LifecyclePolicy.UnusedImages; push++) world.Push();

        world.Housekeeping();

        Assert.False(world.Holds);
    }

    [Fact]
    public void Releasable_ManyKept_ReleasesTheOldestThatAreNotInUse()
    {
        var kept = Enumerable.Range(1, 14).Select(number => new ImageDetail
        {
            ImageDigest = $"sha256:{number}",
            ImageTags = [$"quorum-{number}", $"keep-quorum-{number}"],
            ImagePushedAt = new DateTime(2026, 1, number),
        });

        Assert.Equal(["keep-quorum-4", "keep-quorum-2", "keep-quorum-1"], ImageRetention.Releasable(kept, ["sha256:3"], cluster: null));
    }

    [Fact]
    public void IsSame_ComparesWhatItSays()
    {
        Assert.False(LifecyclePolicy.IsSame(null));
        Assert.False(LifecyclePolicy.IsSame("""{"rules":[]}"""));
        Assert.True(LifecyclePolicy.IsSame(JsonNode.Parse(LifecyclePolicy.Text)!.ToJsonString()));
    }
}
