using Quorum.Base.Clients.Logs;
using Quorum.Base.Cluster.Security;
using Quorum.Features.Status;
using Quorum.Rollout.Observing;

namespace Quorum.Tests.Features.Status;

public sealed class DiagnosisTests
{
    private const string SecurityError = "1 of 4 nodes failed: security_exception: no role";

    private static readonly SlotSymptoms Starting = new("", SlotState.Starting), Member = new("", SlotState.Joined);
    private static readonly SlotSymptoms NeverJoined = Starting with { HasNeverJoined = true },
        ForeignNode = Starting with { DataClusterUuid = "theirs" };
    private static readonly SlotSymptoms Stopped = new("", SlotState.Stopped), DiskFull = Member with { IsDiskFull = true };
    private static readonly UnassignedShards Lost = new("books", ["books[0]", "books[2]"], IsLost: true, "no copy");
    private static readonly UnassignedShards LostSecurity = new(".security-7", [".security-7[0]"], IsLost: true, "no copy");

    /// <summary>Each situation's symptoms, and a pattern for the expected diagnosis in the form "name | what: why | next".</summary>
    private static readonly Dictionary<string, (Symptoms Symptoms, string Expected)> Table = new()
    {
        ["healthy"] = (WithSlots(), "^$"),
        ["locked"] = (WithSlots(Stopped) with { IsBeingChanged = true }, "^being-changed .*Status$"),
        ["stopped"] = (WithSlots(Stopped), @"^stopped \| a stopped: .*StartSlots"),
        ["never started"] = (WithSlots(Stopped with { LacksService = true }), @"^no-service \| no ECS service for a: .*Deploy"),
        ["voters down"] = (Unreachable(Stopped, Stopped, NeverJoined), @"^stopped \| a, b stopped, and there is no master"),
        ["two masters empty"] =
            (Unreachable(NeverJoined, NeverJoined, Starting), @"^quorum-lost! .*2 of 3 .*\(a, b\).*ClusterName to q-2.*--restore-from q$"),
        ["one empty, one foreign"] = (Unreachable(NeverJoined, ForeignNode, Starting), "^quorum-lost!"),
        ["one master empty"] = (Unreachable(NeverJoined, Starting, Starting, NeverJoined), "^starting "),
        ["empty while a master leads"] = (WithSlots(NeverJoined, NeverJoined), "^starting "),
        ["first deployment"] = (Unreachable(NeverJoined, NeverJoined, NeverJoined) with { BootstrappedUuid = null }, "^starting "),
        ["masters deleted"] = (
            WithSlots(Member, Member, Member, ForeignNode) with { BootstrappedUuid = null },
            "^earlier-cluster! . the data on d-data .*theirs"),
        ["foreign volume"] = (WithSlots(ForeignNode), "^other-cluster! .*a-data .*theirs.*WipeSlot --slot-to-wipe a$"),
        ["foreign volume, no master"] = (Unreachable(ForeignNode, Starting, Starting), "^starting "),
        ["own volume"] = (WithSlots(Starting with { DataClusterUuid = "ours" }), @"^starting \| a still starting.*Status$"),
        ["no instance"] = (WithSlots(new SlotSymptoms("", SlotState.WithoutInstance), Starting), @"^no-instance \| no instance for a:"),
        ["crash"] = (
            WithSlots(Starting, new("", SlotState.Failing) { Cause = "bad" }),
            @"^not-starting \| b does not start: bad .*Deploy$"),
        ["outside"] = (WithSlots(new SlotSymptoms("", SlotState.NotJoined) { Cause = "TLS" }), "^not-joined .*: TLS .*--logs-of a$"),
        ["unreachable"] = (Unreachable(new SlotSymptoms("", SlotState.NotJoined)), "^no-master .*: nobody answers .*Logs"),
        ["lost"] = (
            Red(WithSlots(Member, Member with { IsLastStarted = true }), Lost, Lost with { Index = "notes" }, new("x", [], false, "")),
            @"^shards-lost! \| books\[0\], books\[2\].*b started last.*RestoreData --restore-indices books\+notes$"),
        ["outdated copy"] = (
            Red(WithSlots(), Lost with { StaleCopies = ["b has an outdated copy of books[0]"] }),
            @"none has a current copy \(b has an outdated copy.*only detached.*--restore-indices books$"),
        ["half mended"] = (WithSlots() with { UnfinishedRepairs = ["books"] }, "^restore-unfinished .*--restore-indices books$"),
        ["security lost"] = (Red(WithSlots(), Lost, LostSecurity), "^security-lost! .*RestoreData --restore-features security$"),
        ["security lost, seen without the rescue login"] = (PartialNodeList(SecurityError, members: 4), "^security-lost! "),
        ["security away with a slot"] =
            (PartialNodeList(SecurityError, members: 3), "^login-refused .*security_exception.*rescue login.*Status$"),
        ["a node does not answer"] =
            (Unreachable(NeverJoined, NeverJoined) with { WhyNodeListPartial = "1 of 4 nodes failed" },
                "^partial-answer .*1 of 4.*Status$"),
        ["feature lost"] = (Red(WithSlots(), Lost with { Feature = "kibana" }), "^shards-lost! .*RestoreData --restore-features kibana$"),
        ["feature and index lost"] = (
            Red(WithSlots(), LostSecurity with { Index = ".k", Feature = "kibana" }, Lost),
            "--restore-indices books$"),
        ["rotation waits"] = (
            WithSlots() with { Rotation = RotationStep.Trust },
            "^rotating .*restart the applications.*--clients-restarted$"),
        ["rotation's end"] = (
            WithSlots() with { Rotation = RotationStep.Distrust, NodesWithPreviousCa = ["a"] },
            "^rotating .*to finish the rotation, run .*RotateSecrets$"),
        ["former CA"] =
            (WithSlots() with { NodesWithPreviousCa = ["a", "b"] }, @"^former-ca \| a previous CA is still trusted by a, b:.*Deploy"),
        ["not lost while a slot starts"] = (Red(WithSlots(Starting), Lost), "^starting "),
        ["refused copy"] = (Red(WithSlots(), Lost with { IsLost = false, Why = "a filter" }), "^unassigned .*: a filter "),
        ["too many replicas"] = (Red(WithSlots(), Lost with { IsLost = false, MaxCopies = 2 }), "^unassigned .*number_of_replicas.:1}"),
        ["no node for the only replica"] = (Red(WithSlots(), Lost with { IsLost = false, MaxCopies = 1 }), "^unassigned .*explain$"),
        ["no more retries"] = (
            Red(WithSlots(), Lost with { IsLost = false, HasExhaustedRetries = true }),
            "^unassigned .*Curl .*retry_failed"),
        ["recovering"] = (Red(WithSlots()), "^recovering "),
        ["flood"] = (
            WithSlots(DiskFull) with { ReadOnlyIndices = ["books"] },
            "^disk-full! . these indices are read-only.*books.*VolumeSize to 40 in f, .*ProvisionInfra$"),
        ["full group"] =
            (WithSlots(DiskFull with { SizingGroup = "hot" }, DiskFull with { IsResizePending = true }),
                "^disk-full! .*nearly.*the group hot to 40"),
        ["full laptop"] =
            (WithSlots(DiskFull with { UsesLocalFolder = true, IsResizePending = true }), "^disk-full! .*free some space on this machine"),
        ["growing"] = (WithSlots(DiskFull with { IsResizePending = true }), "^disk-growing .*Status$"),
        ["interrupted"] = (Red(WithSlots()) with { UnfinishedChanges = ["x", "y"] }, "^unfinished .*: x; y .*Deploy"),
        ["certificate"] = (WithSlots() with { ExpiringCertificates = "soon" }, "^certificate .*soon.*Deploy$"),
        ["expired by its date"] =
            (Unreachable() with { ExpiredCertificates = ("it expired on 2027-12-01", "renew it") },
                "^certificate-expired! .*12-01.*renew it$"),
        ["expired, says the bastion"] =
            (Unreachable() with { WhyUnreachable = "certificate has expired" }, "^certificate-expired! .*RenewCertificates$"),
    };

    public static TheoryData<string> Situations => [.. Table.Keys];

    [Theory]
    [MemberData(nameof(Situations))]
    public void Diagnosis_OfASituation_NamesTheProblemAndTheNextCommand(string situation)
    {
        var (symptoms, expectedText) = Table[situation];

        var problem = Diagnosis.All(symptoms).FirstOrDefault();

        Assert.Matches(expectedText, problem is null ? "" : $"{problem.Name}{(problem.IsLasting ? "!" : "")} | {problem} | {problem.Next}");
    }

    [Fact]
    public void JoinFailure_BeforeTheNodeJoined_IsOver()
    {
        const string empty = "master not discovered yet, this node has not previously joined a bootstrapped cluster";

        Assert.True(JoinFailure.Read([empty]).IsEmpty);
        Assert.Equal(new(false, null, false, null), JoinFailure.Read([empty, "master node changed {previous [], current [{es-b1}]}"]));
        var refused = JoinFailure.Read(["This node previously joined a cluster with UUID [a-B_1] and is"]);
        Assert.Equal((true, "a-B_1"), (refused.FindsNoMaster, refused.DataClusterUuid));
    }

    /// <summary>Returns the symptoms of a cluster with slots a to d, where a to c are master-eligible. Omitted slots are healthy.</summary>
    private static Symptoms WithSlots(params SlotSymptoms[] slots) => new("q", "f",
    [
        .. "abcd".Select((name, position) =>
            (slots.ElementAtOrDefault(position) ?? Member) with { Name = $"{name}", IsMasterEligible = position < 3, VolumeSize = 20 }),
    ])
    { BootstrappedUuid = "ours", CurrentUuid = "ours", Health = HealthStatus.Green };

    private static Symptoms Unreachable(params SlotSymptoms[] slots) =>
        WithSlots(slots) with { CurrentUuid = null, WhyUnreachable = "nobody answers", Health = HealthStatus.Unavailable };

    private static Symptoms PartialNodeList(string failure, int members) =>
        Red(Unreachable(Starting, Starting, Starting, Starting), LostSecurity) with { WhyNodeListPartial = failure, MemberCount = members };

    private static Symptoms Red(Symptoms symptoms, params UnassignedShards[] shards) =>
        symptoms with { Health = HealthStatus.Red, Unassigned = shards };
}
