using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.Alarms;
using Quorum.Features.Bootstrap;
using Quorum.Features.Certificates;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Features.Images.Pinning;
using Quorum.Features.Inspection;
using Quorum.Features.Kibana;
using Quorum.Features.Local;
using Quorum.Features.Logins;
using Quorum.Features.Secrets;
using Quorum.Features.Snapshots;
using Quorum.Features.Status;
using Quorum.Features.Updates;
using Quorum.Features.Verification;
using Quorum.Operations.Destroying;
using Quorum.Operations.Drills;
using Quorum.Operations.Moving;
using Quorum.Operations.Restore;
using Quorum.Operations.Roll;
using Quorum.Operations.Rollback;
using Quorum.Operations.Rotation;
using Quorum.Pipeline.BuildImage;
using Quorum.Pipeline.Plan;
using Quorum.Pipeline.ProvisionInfra;
using Quorum.Pipeline.PushToEcr;
using Quorum.Pipeline.RollService;
using Quorum.Pipeline.SmokeTestCluster;

namespace Quorum.Build.Engine;

/// <summary>
/// Creates the command object that does each target's work, e.g. a <c>StatusCommand</c> for <c>Status</c>. Each property must have the name
/// of its target. This class reads Quorum's own parsed input, because it is also used before Nuke starts.
/// </summary>
internal sealed class TargetCommands(BuildInput input)
{
    /// <summary>The targets that only build or push the image, and do not change the cluster.</summary>
    private static readonly string[] ImageOnlyTargets =
        [nameof(ILocalCloud.LocalUp), nameof(IBuildImage.BuildImage), nameof(IPushToEcr.PushToEcr)];

    /// <summary>The team's own targets that run with <c>Deploy</c>.</summary>
    public IReadOnlyList<string> OwnTargetsOfDeploy { get; init; } = [];

    public LocalUpCommand LocalUp => new();

    public LocalDownCommand LocalDown => new(Forget: input.IsOn(nameof(ILocalCloud.Forget)));

    public BuildImageCommand BuildImage => new(Confirm: Consent(nameof(IDestroy.Confirm)))
    {
        IsPartOfDeployment = input.Targets.Count == 0 || input.Targets.Except(ImageOnlyTargets).Any(),
        SkipsTheStack = input.Items(BuildShape.Skip).Contains(nameof(IProvisionInfra.ProvisionInfra)),
    };

    public PinBaseImageCommand PinBaseImage => new();

    public NextPatchCommand NextPatch => new();

    public PushToEcrCommand PushToEcr => new();

    public ProvisionInfraCommand ProvisionInfra => new(Confirm: Consent(nameof(IDestroy.Confirm)));

    public PinAmiCommand PinAmi => new();

    public RollServiceCommand RollService => new(Confirm: Consent(nameof(IDestroy.Confirm)));

    public SmokeTestClusterCommand SmokeTestCluster => new(
        input.Root,
        Since: Text(nameof(IStage.Since)),
        WriteProbe: input.IsOn(nameof(IClusterParameters.WriteProbe)));

    public SmokeCommand Smoke => new(
        input.Root,
        Since: Text(nameof(IStage.Since)),
        WriteProbe: input.IsOn(nameof(IClusterParameters.WriteProbe)));

    public PlanCommand Plan => new(input.Root, Since: Text(nameof(IStage.Since))) { OwnTargets = OwnTargetsOfDeploy };

    public StatusCommand Status => new(
        Watch: input.IsOn(nameof(IInspect.Watch)),
        Json: input.IsOn(nameof(IInspect.Json)));

    public LogsCommand Logs => new(LogsOf: Text(nameof(IInspect.LogsOf)), Since: Text(nameof(IStage.Since)));

    public CurlCommand Curl => new(
        CurlPath: Text(nameof(IInspect.CurlPath)),
        CurlMethod: Text(nameof(IInspect.CurlMethod)),
        CurlBody: Text(nameof(IInspect.CurlBody)),
        CurlAs: Text(nameof(IInspect.CurlAs)),
        Confirm: Consent(nameof(IDestroy.Confirm)))
    {
        ClusterName = Text(nameof(IClusterParameters.ClusterName)),
    };

    public VerifyCommand Verify => new();

    public TestAlarmCommand TestAlarm => new();

    public ConnectCommand Connect => new(
        ConnectPort: Text(nameof(IOperate.ConnectPort)),
        ConnectAs: Text(nameof(IOperate.ConnectAs)));

    public KibanaCommand Kibana => new(
        ConnectPort: Text(nameof(IOperate.ConnectPort)),
        ConnectAs: Text(nameof(IOperate.ConnectAs)));

    public RotateSecretsCommand RotateSecrets => new();

    public KeystoreCommand Keystore => new(
        input.Root,
        KeystoreSetting: Text(nameof(IOperate.KeystoreSetting)),
        KeystoreFile: Text(nameof(IOperate.KeystoreFile)),
        KeystoreRemove: input.IsOn(nameof(IOperate.KeystoreRemove)),
        KeystoreOf: Text(nameof(IOperate.KeystoreOf)),
        KeystoreVersion: Text(nameof(IOperate.KeystoreVersion)));

    public RefreshInstancesCommand RefreshInstances => new(SlotToRefresh: Text(nameof(IOperate.SlotToRefresh)));

    public RenewCertificatesCommand RenewCertificates => new();

    public RenewDueCommand RenewDue => new();

    public HistoryCommand History => new();

    public StartSlotsCommand StartSlots => new();

    public RestartCommand Restart => new(SlotToRestart: Text(nameof(IOperate.SlotToRestart)));

    public RollbackCommand Rollback => new(EcsAlone: input.IsOn(nameof(IOperate.EcsAlone)), Confirm: Consent(nameof(IDestroy.Confirm)));

    public ApplicationCommand Application => new(
        ApplicationName: Text(nameof(IApplications.ApplicationName)),
        LoginAction: Text(nameof(IApplications.LoginAction)),
        ApplicationRights: Text(nameof(IApplications.ApplicationRights)),
        LoginKey: Text(nameof(IApplications.LoginKey)));

    public ReaderCommand Reader => new(
        ReaderName: Text(nameof(IApplications.ReaderName)),
        ReaderIndices: Text(nameof(IApplications.ReaderIndices)),
        LoginAction: Text(nameof(IApplications.LoginAction)));

    public MonitoringCommand Monitoring => new(
        MonitoringName: Text(nameof(IApplications.MonitoringName)),
        LoginAction: Text(nameof(IApplications.LoginAction)),
        LoginKey: Text(nameof(IApplications.LoginKey)));

    public ShipperCommand Shipper => new(
        ShipperName: Text(nameof(IApplications.ShipperName)),
        ShipperIndices: Text(nameof(IApplications.ShipperIndices)),
        LoginAction: Text(nameof(IApplications.LoginAction)),
        LoginKey: Text(nameof(IApplications.LoginKey)));

    public SnapshotCommand Snapshot => new(
        SnapshotChecksums: input.IsOn(nameof(ISnapshots.SnapshotChecksums)),
        SnapshotList: input.IsOn(nameof(ISnapshots.SnapshotList)));

    public RestoreDrillCommand RestoreDrill => new(DrillIndex: Text(nameof(ISnapshots.DrillIndex)));

    public RestoreDataCommand RestoreData => new(
        RestoreSnapshot: Text(nameof(IRecover.RestoreSnapshot)),
        RestoreIndices: Text(nameof(IRecover.RestoreIndices)),
        RestoreFeatures: Text(nameof(IRecover.RestoreFeatures)),
        RestorePrefix: Text(nameof(IRecover.RestorePrefix)),
        RestoreFrom: Text(nameof(IRecover.RestoreFrom)),
        RestoreBefore: Text(nameof(IRecover.RestoreBefore)),
        RestoreReplace: input.IsOn(nameof(IRecover.RestoreReplace)),
        Confirm: Consent(nameof(IDestroy.Confirm)));

    public MoveInCommand MoveIn => new(
        MoveFrom: Text(nameof(IRecover.MoveFrom)),
        MoveIndices: Text(nameof(IRecover.MoveIndices)),
        MoveExcept: Text(nameof(IRecover.MoveExcept)),
        MoveSnapshot: Text(nameof(IRecover.MoveSnapshot)),
        MoveOldCluster: Text(nameof(IRecover.MoveOldCluster)),
        MoveLast: input.IsOn(nameof(IRecover.MoveLast)),
        MoveGiveUp: Text(nameof(IRecover.MoveGiveUp)),
        Confirm: Consent(nameof(IDestroy.Confirm)));

    public WipeSlotCommand WipeSlot => new(
        SlotToWipe: Text(nameof(IRecover.SlotToWipe)),
        NewVolume: input.IsOn(nameof(IRecover.NewVolume)),
        Confirm: Consent(nameof(IDestroy.Confirm)));

    public DrillCommand Drill => new(
        DrillKind: Text(nameof(IDrill.DrillKind)),
        DrillSlot: Text(nameof(IDrill.DrillSlot)),
        WriteProbe: input.IsOn(nameof(IClusterParameters.WriteProbe)));

    public DestroyCommand Destroy => new(
        DeleteData: Consent(nameof(IDestroy.DeleteData)),
        Confirm: Consent(nameof(IDestroy.Confirm)));

    public BootstrapCommand Bootstrap => new(Confirm: Consent(nameof(IDestroy.Confirm))) { IsOnlyTarget = input.Targets is ["Bootstrap"] };

    public UpdateCommand Update => new(input.Root);

    public ExportCommand Export => new();

    /// <summary>Returns the command object for each target name. Skips targets that have none, such as <c>Docs</c>.</summary>
    public IReadOnlyList<Command> Of(IEnumerable<string> targets) => [.. targets.Select(Of).OfType<Command>()];

    private Command? Of(string target) => typeof(TargetCommands).GetProperty(target)?.GetValue(this) as Command;

    /// <summary>Returns null for a parameter that was not given, or was given without a value.</summary>
    private string? Text(string parameter) => input.Items(parameter) is [] ? null : input.Text(parameter);

    /// <summary>Ignores a value from a parameters file, because it would approve every later run too.</summary>
    private string? Consent(string parameter) => input.Of(parameter).Any(value => value.Place.IsFile) ? null : Text(parameter);
}
