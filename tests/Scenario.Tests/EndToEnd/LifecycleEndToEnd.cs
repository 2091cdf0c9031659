using Quorum.Base.Input.Settings;
using Quorum.Scenarios.Features.Retentions;
using Quorum.Scenarios.Features.Snapshots;
using Quorum.Scenarios.Operations.Restore.Lifecycles;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>The tests on nodes whose ILM runs. They use only public APIs, so they need nothing that the official image lacks.</summary>
internal static class LifecycleEndToEnd
{
    public static readonly string Image = Environment.GetEnvironmentVariable("QUORUM_TRIAL_IMAGES") == "official"
        ? QuorumSettings.OfficialImages + Lab.DefaultVersion
        : $"quorum.test/elasticsearch-lifecycle:{Lab.DefaultVersion}";

    private const string TieredNodeGroups = """
        {"data":{"Roles":"master data_hot data_content ingest"},"warm":{"Roles":"data_warm","PerZone":1}}
        """;

    public static IReadOnlyList<EndToEndTest> All { get; } =
    [
        new("ilm-cluster", "three nodes carry out lifecycle policies", DeployAsync),
        Of<SavedPhaseTests>("ilm-corrected", "an index that a mistaken retention deleted stays restored",
            scenario => scenario.Index_SavedInAMistakenDeletePhase_FollowsTheCorrectedPolicyWithItsAge()),
        Of<SavedPhaseTests>("ilm-shrunken", "a shrunken index begins its corrected policy again", async scenario =>
        {
            await scenario.ShrunkenIndex_SavedInAMistakenDeletePhase_IsNotShrunkOrDeletedAgain(isStream: false);
            await scenario.ShrunkenIndex_SavedInAMistakenDeletePhase_IsNotShrunkOrDeletedAgain(isStream: true);
        }),
        Of<SavedPhaseTests>("ilm-detached", "a detached index survives its next policy",
            scenario => scenario.Index_RestoredWithoutItsPolicy_SurvivesALaterPolicy("")),
        Of<SavedPhaseTests>("ilm-status", "Status warns of a saved delete phase, and its command removes it",
            scenario => scenario.Status_OfAnIndexThatLostOnlyItsPolicySetting_WarnsUntilItsAdviceIsFollowed()),
        Of<SavedPhaseTests>("ilm-missing-policy", "a new policy that would delete a restored index gets a warning",
            scenario => scenario.MissingPolicy_ThatWouldDeleteARestoredIndex_IsRefusedUntilTheIndexIsDetached()),
        Of<SavedPhaseTests>("ilm-race", "polls during a restore delete nothing",
            scenario => scenario.ExpiredIndices_WhileIlmPollsDuringTheRestore_AreAllKept()),
        Of<SavedPhaseTests>("ilm-origination", "an origination date decides the age of a restored index",
            scenario => scenario.Index_WithAnOriginationDate_IsJudgedByThatDate()),
        Of<RenamedIndexTests>("ilm-names", "a pattern finds a shrunken index",
            scenario => scenario.Name_OfAShrunkenIndex_RestoresItFromTheNewestSnapshot("web-*")),
        Of<RenamedIndexTests>("ilm-write-index", "an old write index beside a shrunken index rolls over",
            scenario => scenario.OldWriteIndex_BesideAShrunkenIndex_StillRollsOver()),
        Of<LongSnapshotRestoreTests>("ilm-mid-rollover", "a series that rolled over during the snapshot works", async scenario =>
        {
            await scenario.Stream_ThatRolledOverDuringTheSnapshot_KeepsItsNewWritesAndRollsOverAgain();
            await ResetAsync(scenario.Lab);
            await scenario.Alias_ThatRolledOverDuringTheSnapshot_TakesWritesAfterThePrintedRequest();
        }),
        Of<StreamMemberTests>("ilm-failure-store", "failure indices are restored and replaced with their stream",
            scenario => scenario.FailureIndices_InEachRefresh_AreReplacedVerifiedKeptAndReleased()),
        Of<UnreadableSnapshotTests>("ilm-unreadable", "only an unreadable snapshot that is newer stops a restore", async scenario =>
        {
            await scenario.NewestSnapshot_ThatCannotBeRead_IsNamedAndAnOlderOneNeedsItsName();
            await ResetAsync(scenario.Lab);
            await scenario.OlderSnapshot_ThatCannotBeRead_StopsNothing();
        }),
        Of<RestoredStateTests>("ilm-old-policy", "an older global state deletes no live index", async scenario =>
        {
            await scenario.OlderRetention_ThatTheFolderCorrects_DeletesNothingAndIlmRunsAgain();
            await ResetAsync(scenario.Lab);
            await scenario.OlderRetention_OutsideTheFolder_KeepsIlmStoppedUntilSomebodyStartsIt();
            await ResetAsync(scenario.Lab);
            await scenario.OlderRetention_ThatDeletesNothingYet_AlsoKeepsIlmStopped();
        }),
        Of<SnapshotPolicyTests>("ilm-snapshot-policies", "an older global state leaves today's snapshot policies in place",
            scenario => scenario.Policies_ChangedAfterTheSnapshot_AreTodaysAndDeleteNothing()),
        Of<LostDefinitionTests>("ilm-lost-definitions", "a restore that deletes a live index's definitions fails, and can be undone",
            scenario => scenario.NewerDefinitions_OfLiveIndices_FailTheRestoreAndThePrintedCommandBringsThemBack()),
        Of<SavedPhaseTests>("ilm-move", "MoveIn brings shrunken and expired indices, and they stay",
            scenario => scenario.MovedIndices_SavedInADeletePhaseOrShrunken_AllArriveAndStay()),
        Of<SavedPhaseTests>("ilm-repair", "a repaired index does not resume a saved delete phase",
            scenario => scenario.RedIndex_RepairedFromAMistakenDeletePhase_IsKept()),
        Of<SavedPhaseTests>("ilm-refill", "a refilled index keeps its date of deletion",
            scenario => scenario.RedIndex_RepairedFromBeforeItsRollover_KeepsItsDateOfDeletion(shards: 2)),
        Of<WaitingStepTests>("ilm-mid-shrink", "a snapshot that caught a shrink gives a green new cluster",
            scenario => scenario.Series_SavedInAShrink_ContinueInANewCluster()),
        Of<WaitingStepTests>("ilm-each-step", "indices that were saved at each waiting step continue, here and in a new cluster",
            scenario => scenario.Series_SavedAtEachWaitingStep_ContinueInTheSameAndInANewCluster()),
        Of<RestoredStateTests>("ilm-read-only", "a global state that was saved under a read-only block restores",
            scenario => scenario.ReadOnlyBlock_OfTheSnapshot_IsNotRestored()),
        Of<RetentionMistakeTests>("ilm-whole-stream", "a policy that would delete a whole stream is refused, and the advice saves it",
            scenario => scenario.StreamWithoutRollover_EvenIfDeployed_IsRefusedAndTheAdviceSavesIt()),
        new("ilm-warm-tier", "a running cluster gets a warm tier, and its warm indices move there", AddWarmTierAsync),
    ];

    private static EndToEndTest Of<T>(string name, string description, Func<T, Task> run) where T : LifecycleScenario, new() =>
        EndToEndTest.Of<T>(name, description, async scenario =>
        {
            await ResetAsync(scenario.Lab);
            await run(scenario);
        });

    /// <summary>Removes what the previous test has left, also if it failed halfway.</summary>
    private static async Task ResetAsync(Lab lab)
    {
        var ilm = new Ilm(lab);
        await ilm.DeleteAllDataAsync();
        await lab.SendAsync("POST", "/_ilm/start");
        await ilm.SetAllocationAsync(null);
    }

    private static async Task<EndToEndResult> DeployAsync(Lab lab)
    {
        await lab.MustDeployAsync();
        await new Ilm(lab).WaitForThreePollsAsync();
        return new("ILM deleted three expired indices");
    }

    private static async Task<EndToEndResult> AddWarmTierAsync(Lab lab)
    {
        var ilm = new Ilm(lab);
        var series = new ManagedSeries(lab, "cooling", isStream: true) { Replicas = 1 };
        await ResetAsync(lab);
        await series.BeginAsync();
        await series.ShrinkAsync();
        lab.Set("NodeGroups", TieredNodeGroups);

        await lab.MustAsync("Deploy");
        await ilm.WriteAsync(series.Name, Ilm.Documents);
        await ilm.UntilStepAsync(series.WriteIndex, "warm/complete");
        await ilm.UntilGreenAsync();

        var copies = await (await lab.ClientAsync()).ShardsAsync(lab.Cancellation);
        Assert.Equal(4, copies.Count(copy => copy.Index.StartsWith("shrink-") && copy.NodeName!.StartsWith("es-warm-")));
        Assert.Equal(ManagedSeries.Documents + Ilm.Documents, await lab.CountAsync(series.Name));
        return new("an index that was already warm, and one that became warm later, are on the new nodes");
    }
}
