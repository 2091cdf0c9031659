using Quorum.Features.Declarations.Deploying;
using Quorum.Features.Images;

namespace Quorum.Scenarios.Features.History;

public sealed class EditsTests
{
    [Fact]
    public void Setting_OfTheSchema_HasAnEditOrAReason() =>
        Assert.True(!Edits.UncoveredNames.Any(), $"Edits.cs needs a sample for {string.Join(", ", Edits.UncoveredNames)}");

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Edit_OfTheStart_ChangesAFileAndIsGoodInput()
    {
        await using var lab = await Lab.OpenAsync(Edits.StartShape with { Steps = [] });
        var start = SavedState.Read(lab.Root, lab.Clock.Now);

        Assert.All(Edits.All, edit =>
        {
            start.WriteTo(lab.Root);
            edit.Prerequisite?.Apply(lab);
            var before = lab.Copy.Fingerprint();

            edit.Apply(lab);

            Assert.True(before != lab.Copy.Fingerprint() || File.Exists(lab.PathOf("infra/ami.lock.json")), "no file has changed");
            _ = PlannedImage.ReadSource(lab.Settings);
            _ = ClusterDeclarations.Read(lab.Settings);
            File.Delete(lab.PathOf("infra/ami.lock.json"));
        });
    }
}
