namespace Build.Tests.Documents;

/// <summary>Nuke's global tool completes a command line by running the build with <c>:complete</c>.</summary>
[Trait(Tier.Name, Tier.Ci)]
public sealed class EngineCompletionTests
{
    [Fact]
    public async Task Complete_OfHalfATarget_NamesTheTarget()
    {
        await using var copy = new RepositoryCopy();

        var run = await copy.RunWithAsync(null, [":complete", "nuke", "Roll-S"]);

        Assert.True(run.ExitCode == 0, run.All);
        Assert.Equal("Roll-Service", run.Output.Trim());
    }
}
