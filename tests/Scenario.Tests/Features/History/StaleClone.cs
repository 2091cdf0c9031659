using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.Features.History;

/// <summary>A checkout that is one commit behind. The missing commit added three slots, a user, a pipeline and Kibana.</summary>
internal static class StaleClone
{
    private static readonly string[] RemovedResources = ["es-a2, es-b2, es-c2", "Kibana"];
    private static readonly string[] RemovedDefinitions = ["user shop", "ingest pipeline tidy"];

    public static async Task SetUpAsync(Lab lab)
    {
        lab.Commit("Begin");

        lab.Set("SlotsPerZone", "2");
        lab.Set("Kibana", "true");
        Directory.CreateDirectory(lab.PathOf("cluster/ingest"));
        File.WriteAllText(lab.PathOf("cluster/ingest/tidy.json"), """{"processors":[]}""");
        File.WriteAllText(lab.PathOf("cluster/users.yml"), "shop:\n  roles: [viewer]\n");
        lab.Commit("Grow");
        await lab.MustAsync("Deploy");

        lab.Git("reset", "--hard", "HEAD~1");
        foreach (var command in (string[])["Deploy", "Deploy --dry-run", "RollService", "Deploy --confirm other"])
            RequireRefusal(await lab.RunAsync(command), [.. RemovedResources, .. RemovedDefinitions]);
        RequireRefusal(await lab.RunAsync("ProvisionInfra"), RemovedResources);
        RequireRefusal(await lab.RunAsync("Plan"), [.. RemovedResources, .. RemovedDefinitions, "Deploy would be refused"]);

        await lab.MustAsync("Snapshot");
        var restored = await lab.MustAsync("RestoreData --restore-features global-state");
        Require(restored.Output.Contains("cluster/ was not applied", StringComparison.Ordinal), "a restore applied it");

        await lab.StopAsync("es-b1");
    }

    public static async Task RemoveWithConsentAsync(Lab lab)
    {
        var status = await lab.StatusAsync();
        Require(Lab.Slots(status).Count() == 6 && status.Kibana is not null, "slots or Kibana were removed");
        Require(await IsShopEnabledAsync(lab), "the application's user was disabled");

        await lab.MustAsync($"Deploy --confirm {Lab.ClusterName}");

        Require(Lab.Slots(await lab.StatusAsync()).Count() == 3, "the slots stayed although it was confirmed");
        Require(!await IsShopEnabledAsync(lab), "the user stayed although it was confirmed");
    }

    private static async Task<bool> IsShopEnabledAsync(Lab lab)
    {
        var client = await lab.ClientAsync();
        var users = await client.UsersAsync(["shop-a"], lab.Cancellation);
        return users is [{ Enabled: true }];
    }

    private static void RequireRefusal(LabRun run, string[] removed)
    {
        Require(!run.Succeeded, $"{run.Command} was not refused");
        Require(!run.Output.Contains(" Changed ", StringComparison.Ordinal), $"{run.Command} changed something first");
        RequirePhrases(run, removed);
    }

    private static void RequirePhrases(LabRun run, string[] expected)
    {
        foreach (var phrase in expected.Append($"--confirm {Lab.ClusterName}"))
            Require(run.Output.Contains(phrase, StringComparison.Ordinal), $"{run.Command} does not say: {phrase}");
    }
}
