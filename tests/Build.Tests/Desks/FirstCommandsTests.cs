namespace Build.Tests.Desks;

/// <summary>Runs a new user's first commands in network namespaces that imitate different workstations.</summary>
public sealed class FirstCommandsTests
{
    private static readonly string[] Names = ["mac", "crowded"];

    public static IEnumerable<TheoryDataRow<string>> Desks =>
        Names.Select((name, place) => new TheoryDataRow<string>(name).WithTrait(Tier.Name, Tier.InTurn(Tier.Ci, place, Names.Length)));

    [Theory]
    [MemberData(nameof(Desks))]
    public async Task FirstDay_OnAWorkstation_Succeeds(string desk)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "a simulated workstation needs a Linux network namespace");
        var probe = await AtAsync(desk, "true");
        Assert.SkipUnless(probe.ExitCode == 0, $"this user cannot create the network namespace: {probe.Error.Trim()}");

        var day = await AtAsync(desk, "tests/desks/first-day");

        Assert.True(day.ExitCode == 0 && day.Output.Contains("first day: done", StringComparison.Ordinal), day.All);
    }

    private static Task<ProcessResult> AtAsync(string desk, string command) =>
        ProcessRun.RunAsync(ProcessRun.Start("bash", ProcessRun.Repository, ["tests/desks/at", desk, command], null));
}
