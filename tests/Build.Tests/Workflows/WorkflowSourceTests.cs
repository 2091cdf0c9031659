using Quorum.Workshop.Packing;

namespace Build.Tests.Workflows;

public sealed class WorkflowSourceTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Theory]
    [InlineData("https://github.com/octo/quorum", null, "octo/quorum")]
    [InlineData("https://me:secret@github.com/octo/quorum.net.git/", "", "octo/quorum.net")]
    [InlineData("git@github.com:42/quorum.git", null, "42/quorum")]
    [InlineData("ssh://git@ssh.github.com:443/octo/quorum.git", null, "octo/quorum")]
    [InlineData("https://github.com/octo/quorum", "runs/here", "runs/here")]
    [InlineData("https://me:secret@git.example/octo/quorum", null, null)]
    [InlineData("https://github.com/octo/quorum?token=secret", null, null)]
    [InlineData("/mirror/github.com/octo/quorum", null, null)]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Source_OfAClone_IsItsNameOnGitHubOrAPlaceholder(string remote, string? ciRepository, string? expected)
    {
        var commit = await CloneAsync(remote);
        await GitAsync("update-ref", "refs/remotes/origin/main", commit);

        var source = WorkflowSource.Of(_folder.Path, ciRepository);

        Assert.Equal((expected ?? "OWNER/REPOSITORY", commit), (source.Repository, source.Commit));
        Assert.Equal(expected is null, source.Warning is not null);
        Assert.DoesNotContain("secret", $"{source}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Source_NotPushed_Warns()
    {
        await CloneAsync("https://github.com/octo/quorum");

        Assert.Contains("push that commit", WorkflowSource.Of(_folder.Path, null).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Source_UnpackedInAnotherRepository_IsAPlaceholder()
    {
        await CloneAsync("https://github.com/octo/other");

        var source = WorkflowSource.Of(Directory.CreateDirectory(_folder.At("quorum")).FullName, null);

        Assert.Equal(("OWNER/REPOSITORY", "COMMIT"), (source.Repository, source.Commit));
    }

    public void Dispose() => _folder.Dispose();

    private async Task<string> CloneAsync(string remote)
    {
        await SharedCheckout.CommitAsync(_folder.At(".git"), _folder.Path);
        await GitAsync("remote", "add", "origin", remote);
        return (await GitAsync("rev-parse", "HEAD")).Trim();
    }

    private Task<string> GitAsync(params string[] arguments) => SharedCheckout.GitAsync(_folder.Path, arguments);
}
