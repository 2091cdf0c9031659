namespace Quorum.Scenarios.Operations.Rotation;

/// <summary>Tests that a rotation also waits for applications whose credentials were made by hand.</summary>
[Trait(Tier.Name, Tier.EveryCommit)]
public sealed class UnknownClientTests : LabScenario
{
    private const string User = """{"password":"a-long-password","roles":["viewer"]""";

    [Theory]
    [InlineData("/_security/user/shop", User + "}", true)]
    [InlineData("/_security/user/shop", User + ""","enabled":false}""", false)]
    [InlineData("/_security/api_key", """{"name":"shop"}""", true)]
    public async Task Rotation_WithACredentialMadeByHand_PausesIfItWorks(string path, string body, bool pauses)
    {
        await Lab.SendAsync("PUT", path, body);

        var rotation = await Lab.OutcomeOfAsync("RotateSecrets");

        Assert.Equal(pauses, !rotation.Summary.Contains("new certificates"));
        if (pauses) Assert.Contains("new certificates", (await Lab.OutcomeOfAsync("RotateSecrets --clients-restarted")).Summary);
    }
}
