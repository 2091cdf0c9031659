using Quorum.Features.Snapshots.Choice;

namespace Quorum.Tests.Features.Snapshots;

public sealed class SnapshotLocationTests
{
    private static readonly string[] Pieces =
        ["s3://", "backups", "backups/prod", "Old_1", "/", "/", "/", ".", "..", "@eu-west-1", "@", "\\", "*", " ", "\n", "ü"];

    [Fact]
    public void Parse_OfAnyText_RefusesItOrStaysInsideTheBucket()
    {
        var random = new Random(59);
        var texts = Enumerable.Range(0, 20_000).Select(_ => string.Concat(random.GetItems(Pieces, random.Next(8))));
        var locations = texts.Select(SnapshotLocation.Parse).OfType<SnapshotLocation>().ToList();

        Assert.Contains(locations, location => location is { Name: not null, Folder: not "", Region: not null });
        foreach (var location in locations.Where(location => location is { Name: not null, Folder: not "" }))
        {
            Assert.DoesNotContain(location.Folder.Split('/'), folder => folder is "" or "." or "..");
            Assert.DoesNotMatch(@"[\\*\s]", location.Name + location.Folder);
            Assert.Equal(location with { Region = null }, SnapshotLocation.Parse($"s3://{location.Name}/{location.Folder}/"));
        }
    }
}
