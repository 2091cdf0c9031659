using Quorum.Settings;
using Quorum.Stories.Restore.Lifecycles;
using Quorum.Stories.Snapshots;

namespace Quorum.Stories.Real;

/// <summary>The tests on nodes whose ILM runs. They use only public APIs, so they need nothing that the official image lacks.</summary>
internal static class LifecycleEndToEnd
{
    public static readonly string Image = Environment.GetEnvironmentVariable("QUORUM_TRIAL_IMAGES") == "official"
        ? QuorumSettings.OfficialImages + Lab.UsualVersion
        : $"quorum.test/elasticsearch-lifecycle:{Lab.UsualVersion}";

    private const string Tiers = """
        {"data":{"Roles":"master data_hot data_content ingest"},"warm":{"Roles":"data_warm","PerZone":1}}
        """;

    public static IReadOnlyList<EndToEndTest> All { get; } =
    [
        new("ilm-cluster", "three nodes carry out lifecycle policies", DeployAsync),
        Of<SavedPhaseTests>("ilm-corrected", "an index that a mistaken retention deleted stays restored",
            story => story.Index_SavedInAMistakenDeletePhase_FollowsTheCorrectedPolicyWithItsAge()),
        Of<SavedPhaseTests>("ilm-shrunken", "a shrunken index begins its corrected policy again", async story =>
        {
            await story.ShrunkenIndex_SavedInAMistakenDeletePhase_IsNotShrunkOrDeletedAgain(isStream: false);
            await story.ShrunkenIndex_SavedInAMistakenDeletePhase_IsNotShrunkOrDeletedAgain(isStream: true);
        }),
        Of<SavedPhaseTests>("ilm-detached", "a detached index survives its next policy",
            story => story.Index_RestoredWithoutItsPolicy_SurvivesALaterPolicy("")),
        Of<SavedPhaseTests>("ilm-status", "Status warns of a saved delete phase, and its command removes it",
            story => story.Status_OfAnIndexThatLostOnlyItsPolicySetting_WarnsUntilItsAdviceIsFollowed()),
        Of<SavedPhaseTests>("ilm-missing-policy", "a new policy that would delete a restored index gets a warning",
            story => story.MissingPolicy_ThatWouldDeleteARestoredIndex_IsWarnedOfBeforeItIsDeployed()),
        Of<SavedPhaseTests>("ilm-race", "polls during a restore delete nothing",
            story => story.ExpiredIndices_WhileIlmPollsDuringTheRestore_AreAllKept()),
        Of<SavedPhaseTests>("ilm-origination", "an origination date decides the age of a restored index",
            story => story.Index_WithAnOriginationDate_IsJudgedByThatDate()),
        Of<RenamedIndexTests>("ilm-names", "a pattern finds a shrunken index",
            story => story.Name_OfAShrunkenIndex_RestoresItFromTheNewestSnapshot("web-*")),
        Of<RenamedIndexTests>("ilm-write-index", "an old write index beside a shrunken index rolls over",
            story => story.OldWriteIndex_BesideAShrunkenIndex_StillRollsOver()),
        Of<SavedPhaseTests>("ilm-move", "MoveIn brings shrunken and expired indices, and they stay",
            story => story.MovedIndices_SavedInADeletePhaseOrShrunken_AllArriveAndStay()),
        Of<SavedPhaseTests>("ilm-repair", "a repaired index does not resume a saved delete phase",
            story => story.RedIndex_RepairedFromAMistakenDeletePhase_IsKept()),
        Of<SavedPhaseTests>("ilm-refill", "a refilled index keeps its date of deletion",
            story => story.RedIndex_RepairedFromBeforeItsRollover_KeepsItsDateOfDeletion(shards: 2)),
        Of<WaitingStepTests>("ilm-mid-shrink", "a snapshot that caught a shrink gives a green new cluster",
            story => story.Series_SavedInAShrink_ContinueInANewCluster()),
        Of<WaitingStepTests>("ilm-each-step", "indices that were saved at each waiting step continue, here and in a new cluster",
            story => story.Series_SavedAtEachWaitingStep_ContinueInTheSameAndInANewCluster()),
        new("ilm-warm-tier", "a running cluster gets a warm tier, and its warm indices move there", AddWarmTierAsync),
    ];

    private static EndToEndTest Of<T>(string name, string promise, Func<T, Task> play) where T : LifecycleScenario, new() =>
        EndToEndTest.Of<T>(name, promise, async story =>
        {
            await ResetAsync(story.Ilm);
            await play(story);
        });

    /// <summary>Removes what the previous test has left, also if it failed halfway.</summary>
    private static async Task ResetAsync(Ilm ilm)
    {
        await ilm.DeleteAllDataAsync();
        await ilm.AllocateAsync(null);
    }

    private static async Task<EndToEndResult> DeployAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        await new Ilm(lab).ThreePollsAsync();
        return new("ILM deleted three expired indices");
    }

    private static async Task<EndToEndResult> AddWarmTierAsync(Lab lab)
    {
        var ilm = new Ilm(lab);
        var series = new ManagedSeries(lab, "cooling", isStream: true) { Replicas = 1 };
        await ResetAsync(ilm);
        await series.BeginAsync();
        await series.ShrinkAsync();
        lab.Set("NodeGroups", Tiers);

        await lab.MustAsync("Deploy");
        await ilm.WriteAsync(series.Name, Ilm.Documents);
        await ilm.UntilAtAsync(series.WriteIndex, "warm/complete");
        await ilm.UntilGreenAsync();

        var copies = await (await lab.ClientAsync()).ShardsAsync(lab.Cancellation);
        Assert.Equal(4, copies.Count(copy => copy.Index.StartsWith("shrink-") && copy.NodeName!.StartsWith("es-warm-")));
        Assert.Equal(ManagedSeries.Documents + Ilm.Documents, await lab.CountAsync(series.Name));
        return new("an index that was already warm, and one that became warm later, are on the new nodes");
    }
}
