using CsCheck;
using Docker.DotNet.Models;
using Quorum.Features.Local;
using Quorum.Foundation;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Features.Local;

public sealed class PullMessagesTests
{
    [Fact]
    public void Progress_OfSeveralLayers_IsThatOfTheWholeImage()
    {
        var updates = Read(
            Message("Already exists", "a"),
            Message("Downloading", "b", 10_000_000, 100_000_000),
            Message("Downloading", "c", 30_000_000, 300_000_000),
            Message("Download complete", "b"),
            Message("Extracting", "b", 1, 2),
            Message("Download complete", "c"),
            Message("Extracting", "c", 1, 2));

        Assert.Equal(
            ["pulling 10 of 100 MB", "pulling 40 of 400 MB", "pulling 130 of 400 MB", "pulling 400 of 400 MB", "unpacking layer c"],
            updates.Select(step => $"{step.State} {step.Detail}"));
    }

    [Fact]
    public void Progress_OfAnyMessages_StaysBetweenNothingAndAll()
    {
        var status = Gen.OneOf("Downloading", "Download complete", "Extracting", "Waiting");
        var bytes = Gen.Long[-1, 5];
        var message = Gen.Select(status, Gen.OneOf("a", "b"), bytes, bytes, (a, b, c, d) => Message(a, b, c, d));

        ConfigurationPropertyTests.ForSeeds(
            500, message.Array[0, 8], messages => Assert.All(Read(messages), step => Assert.InRange(step.Fraction ?? 0, 0, 1)));
    }

    private static JSONMessage Message(string status, string layer, long? current = null, long? total = null) =>
        new() { Status = status, ID = layer, Progress = new() { Current = current, Total = total } };

    private static List<StageProgress> Read(params JSONMessage[] messages)
    {
        var updates = new List<StageProgress>();
        var reader = new PullMessages("image", new SynchronousProgress<StageProgress>(updates.Add));
        foreach (var message in messages) reader.Report(message);
        return updates;
    }
}
