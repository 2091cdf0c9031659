using Quorum.Base.Running;
using Quorum.Features.Verification;
using Quorum.Foundation;
using Quorum.Tests.Base.Cluster;

namespace Quorum.Tests.Features.Verification;

public sealed class PreflightTests
{
    private static readonly VerifyFacts Broken = new()
    {
        AccountId = "000000000000",
        Caller = "999999999999",
        CallerArn = "arn:aws:iam::999999999999:user/root",
        RoleSession = "arn",
        Secrets = Reading.List(new SecretFact("/q/key", "KEY of es-a1", false, false)),
        LogStream = new Failed("ResourceNotFoundException: no log group"),
    };

    private readonly List<StageProgress> said = [];

    private KeyValuePair<string, string> Require(VerifyFacts facts, IReadOnlyList<string> names, params string[] skipped)
    {
        var result = Preflight.Run(facts, names, [.. skipped]);
        result.Checks.ReportTo(new SynchronousProgress<StageProgress>(said.Add));
        return result.Refusal is { } refusal ? throw refusal.ToException() : result.Note;
    }

    [Fact]
    public void Roll_TwoConditionsDoNotHold_NamesBothWithRemedyAndTheWayAroundThem()
    {
        var e = Assert.Throws<StageException>(() => Require(Broken, Preflight.BeforeTheRoll));
        Assert.Contains("secrets: /q/key (KEY of es-a1) does not exist", e.Message);
        Assert.Contains("log-stream: ResourceNotFoundException", e.Message);
        Assert.DoesNotContain("account", e.Message);
        Assert.Contains("./build.sh ProvisionInfra", e.Remedy.ToString());
        Assert.Contains("--skip-rules secrets+log-stream", e.Remedy.ToString());
        Assert.Contains(said, step => step is { Item: "secrets", State: "[NG]" });
    }

    [Fact]
    public void Roll_TheTwoLeftOutByName_GoesOnAndSaysSo()
    {
        var fact = Require(Broken, Preflight.BeforeTheRoll, "secrets", "log-stream");
        Assert.Equal("passed: execution-role; not checked: image, kms-key, bastion; skipped on request: secrets, log-stream", fact.Value);
        Assert.DoesNotContain(said, step => step.Item == "secrets");
    }

    [Fact]
    public void FirstChange_WithCredentialsOfAnotherAccount_IsRefused()
    {
        Assert.Contains(
            "999999999999, but DeployAccount is 000000000000",
            Assert.Throws<StageException>(() => Require(Broken, Preflight.BeforeTheFirstChange)).Message);
        Assert.Equal(
            "passed: account, not-root", Require(Broken with { Caller = "000000000000" }, Preflight.BeforeTheFirstChange).Value);
    }

    [Fact]
    public void Names_OfThePreflight_AreChecksAndKnownToSkipRules()
    {
        Assert.Empty(Preflight.Names.Except(VerifyChecks.All.Select(check => check.Name)));
        var settings = TaskDefinitionTests.Settings() with { SkipRules = [.. Preflight.Names] };
        Assert.Empty(SkippableRules.Problems(settings));
        Assert.Single(SkippableRules.Problems(settings with { SkipRules = ["subnets-routable"] }));
    }
}
