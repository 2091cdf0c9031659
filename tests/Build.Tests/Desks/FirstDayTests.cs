namespace Build.Tests.Desks;

/// <summary>A new user's first day, in network namespaces that are like other people's machines.</summary>
public sealed class FirstDayTests
{
    private static readonly string[] Names = ["mac", "crowded"];

    public static IEnumerable<TheoryDataRow<string>> Desks =>
        Names.Select((name, place) => new TheoryDataRow<string>(name).WithTrait(Tier.Name, Tier.InTurn(Tier.Ci, place, Names.Length)));

    [Theory]
    [MemberData(nameof(Desks))]
    public async Task FirstDay_AtADesk_IsDone(string desk)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "a desk is a network namespace of Linux");
        var probe = await AtAsync(desk, "true");
        Assert.SkipUnless(probe.ExitCode == 0, $"this user cannot make a desk: {probe.Error.Trim()}");

        var day = await AtAsync(desk, "tests/desks/first-day");

        Assert.True(day.ExitCode == 0 && day.Output.Contains("first day: done", StringComparison.Ordinal), day.All);
    }

    private static Task<ProcessResult> AtAsync(string desk, string command) =>
        ProcessRun.RunAsync(ProcessRun.Start("bash", ProcessRun.Repository, ["tests/desks/at", desk, command], null));
}
