using Quorum.Operations.Drills;

namespace Quorum.Scenarios.EndToEnd;

internal static class DrillTests
{
    public static IEnumerable<EndToEndTest> All => DrillKinds.Names.Select(Of);

    private static EndToEndTest Of(string kind) =>
        new($"drill-{kind}", $"{Describe(kind)}: nothing lost, green again by itself", async lab =>
        {
            await lab.MustAsync($"Drill --drill-kind {kind}");
            var result = lab.LastResults.Drill.Measured!;
            var observations = $"{string.Join(", ", result.Slots)}: {result.Noticed}; green after {result.SecondsToGreen:0.0} s";
            return new(observations, result.Proof, Drill: result);
        });

    private static string Describe(string kind) => kind switch
    {
        "node" => "kill -9 of a node",
        "instance" => "an instance is terminated",
        "zone" => "a zone is lost",
        "pause" => "a node stalls and goes on",
        "disk" => "a disk fills to the flood stage and is freed",
        _ => "a node is cut off and found again",
    };
}
