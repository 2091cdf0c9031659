using System.Text.RegularExpressions;

namespace Quorum.Scenarios.Features.History;

/// <summary>One commit gives one image on every system, and a new image has a named cause.</summary>
public sealed class SameImageTests : CheckoutScenario
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_OnADriveWithoutExecuteBits_IsThatOfAFreshClone(bool areAllExecutable)
    {
        Lab.Copy.Write($"{ConfigFolder}/tool", "a program");
        Lab.Git("add", "--chmod=+x", $"{ConfigFolder}/tool");
        Lab.Git("restore", $"{ConfigFolder}/tool");
        Lab.Commit("Add a program");
        var freshCloneTag = await TagAsync();

        Lab.Git("config", "core.fileMode", "false");
        var mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | (areAllExecutable ? UnixFileMode.UserExecute : UnixFileMode.None);
        foreach (var file in Directory.GetFiles(Lab.PathOf("images"), "*", SearchOption.AllDirectories))
        {
            if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, mode);
        }

        Assert.Equal(freshCloneTag, await TagAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Tag_WithFoldersThatGitDoesNotStore_IsThatOfTheCommittedFilesWithoutGit()
    {
        Lab.Copy.Write($"{ConfigFolder}/kept/old.bak", "in git, but not in the image");
        Lab.Git("add", "--force", ConfigFolder);
        Lab.Commit("Keep a folder");
        HideGitFolder();
        var tagWithoutGit = await TagAsync();
        RestoreGitFolder();

        MakeSubmodule($"{ConfigFolder}/jvm.options.d");
        Directory.CreateDirectory(Lab.PathOf($"{ConfigFolder}/empty/inner"));
        Lab.Copy.Write($"{ConfigFolder}/viewed/.DS_Store", "");

        Assert.Equal(tagWithoutGit, await TagAsync());
    }

    [Fact]
    public async Task Tag_OfAProfilesSettingsWithCrLf_IsTheSame()
    {
        const string file = "images/elasticsearch/elasticsearch.own.yml";
        Lab.Set("ElasticsearchYml", Path.GetFileName(file));
        File.Copy(Lab.ConfigPath, Lab.PathOf(file));
        var freshCloneTag = await TagAsync();

        File.WriteAllText(Lab.PathOf(file), File.ReadAllText(Lab.PathOf(file)).ReplaceLineEndings("\r\n"));

        Assert.Equal(freshCloneTag, await TagAsync());
    }

    [Fact, Trait(Tier.Name, Tier.Scheduled)]
    public async Task Restart_ForAnEditedComment_NamesItsCause()
    {
        const string cause = "only comments";
        Assert.DoesNotContain(cause, (await Lab.MustAsync("Plan")).Output);
        await Team.PushAsync(() => File.AppendAllText(Lab.PathOf("images/elasticsearch/Dockerfile"), "# A note.\n"));

        foreach (var command in (string[])["Plan --since artifacts/plan.json", "Plan", "Deploy", "History"])
            Assert.Contains(cause, (await Lab.MustAsync(command)).Output);
    }

    private async Task<string> TagAsync()
    {
        var built = await Lab.MustAsync("BuildImage");
        var tag = Regex.Match(built.Output, "quorum-[0-9a-f]{8,}");
        Assert.True(tag.Success, built.Output);
        return tag.Value;
    }
}
