namespace Build.Tests.Workstations;

/// <summary>Runs a new user's first commands in network namespaces that imitate different workstations.</summary>
public sealed class FirstCommandsTests
{
    private static readonly string[] Names = ["mac", "crowded"];

    public static IEnumerable<TheoryDataRow<string>> Workstations =>
        Names.Select((name, position) =>
            new TheoryDataRow<string>(name).WithTrait(Tier.Name, Tier.EveryNth(Tier.Ci, position, Names.Length)));

    [Theory]
    [MemberData(nameof(Workstations))]
    [Trait("Weight", "20")]
    public async Task FirstDay_OnAWorkstation_Succeeds(string workstation)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "a simulated workstation needs a Linux network namespace");
        var probe = await RunOnAsync(workstation, "true");
        Assert.SkipUnless(probe.ExitCode == 0, $"this user cannot create the network namespace: {probe.Error.Trim()}");

        var run = await RunOnAsync(workstation, "tests/desks/first-day");

        Assert.True(run.ExitCode == 0 && run.Output.Contains("first day: done", StringComparison.Ordinal), run.All);
    }

    private static Task<ProcessResult> RunOnAsync(string workstation, string command) =>
        ProcessRun.RunAsync(ProcessRun.Start("bash", ProcessRun.Repository, ["tests/desks/at", workstation, command], null));
}
