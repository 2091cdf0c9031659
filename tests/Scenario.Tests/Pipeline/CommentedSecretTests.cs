namespace Quorum.Scenarios.Pipeline;

/// <summary>A password that is commented out never reaches the registry.</summary>
public sealed class CommentedSecretTests : LabScenario
{
    private const string Settings = "images/elasticsearch/config/elasticsearch.yml";
    private const string Password = "xpack.notification.email.account.work.smtp.password";

    [Theory]
    [InlineData("Deploy")]
    [InlineData("Plan")]
    [InlineData("PushToEcr")]
    public async Task Password_ThatIsCommentedOut_IsRefusedWithoutBeingPrinted(string command)
    {
        File.AppendAllText(Lab.PathOf(Settings), $"# {Password}: hunter2\nindices.recovery.max_bytes_per_sec: 70mb\n");

        var run = await Lab.RunAsync(command);

        Assert.False(run.Succeeded, run.Output);
        Assert.Matches($"elasticsearch.yml line \\d+: the comment with {Password}", run.Output);
        Assert.DoesNotContain("hunter2", run.Output);
    }

    [Fact]
    public async Task Placeholder_Passes()
    {
        File.AppendAllText(Lab.PathOf(Settings), $"# {Password}: \"pass\"\n");

        Assert.DoesNotContain("the comment with", (await Lab.MustAsync("PushToEcr")).Output);
    }
}
