using System.Reflection;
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

    public LocalDownCommand LocalDown => Create<LocalDownCommand>();

    public BuildImageCommand BuildImage => Create<BuildImageCommand>() with
    {
        IsPartOfDeployment = input.Targets.Count == 0 || input.Targets.Except(ImageOnlyTargets).Any(),
        SkipsTheStack = input.Items(BuildShape.Skip).Contains(nameof(IProvisionInfra.ProvisionInfra)),
    };

    public PinBaseImageCommand PinBaseImage => new();

    public NextPatchCommand NextPatch => new();

    public PushToEcrCommand PushToEcr => new();

    public ProvisionInfraCommand ProvisionInfra => Create<ProvisionInfraCommand>();

    public PinAmiCommand PinAmi => new();

    public RollServiceCommand RollService => Create<RollServiceCommand>();

    public SmokeTestClusterCommand SmokeTestCluster => Create<SmokeTestClusterCommand>();

    public SmokeCommand Smoke => Create<SmokeCommand>();

    public PlanCommand Plan => Create<PlanCommand>() with { OwnTargets = OwnTargetsOfDeploy };

    public StatusCommand Status => Create<StatusCommand>();

    public LogsCommand Logs => Create<LogsCommand>();

    public CurlCommand Curl => Create<CurlCommand>() with
    {
        ClusterName = Text(nameof(IClusterParameters.ClusterName)),
    };

    public VerifyCommand Verify => new();

    public TestAlarmCommand TestAlarm => new();

    public ConnectCommand Connect => Create<ConnectCommand>();

    public KibanaCommand Kibana => Create<KibanaCommand>();

    public RotateSecretsCommand RotateSecrets => new();

    public KeystoreCommand Keystore => Create<KeystoreCommand>();

    public RefreshInstancesCommand RefreshInstances => Create<RefreshInstancesCommand>();

    public RenewCertificatesCommand RenewCertificates => new();

    public RenewDueCommand RenewDue => new();

    public HistoryCommand History => new();

    public StartSlotsCommand StartSlots => new();

    public RestartCommand Restart => Create<RestartCommand>();

    public RollbackCommand Rollback => Create<RollbackCommand>();

    public ApplicationCommand Application => Create<ApplicationCommand>();

    public ReaderCommand Reader => Create<ReaderCommand>();

    public MonitoringCommand Monitoring => Create<MonitoringCommand>();

    public ShipperCommand Shipper => Create<ShipperCommand>();

    public SnapshotCommand Snapshot => Create<SnapshotCommand>();

    public RestoreDrillCommand RestoreDrill => Create<RestoreDrillCommand>();

    public RestoreDataCommand RestoreData => Create<RestoreDataCommand>();

    public MoveInCommand MoveIn => Create<MoveInCommand>();

    public WipeSlotCommand WipeSlot => Create<WipeSlotCommand>();

    public DrillCommand Drill => Create<DrillCommand>();

    public DestroyCommand Destroy => Create<DestroyCommand>();

    public BootstrapCommand Bootstrap => Create<BootstrapCommand>() with { IsOnlyTarget = input.Targets is ["Bootstrap"] };

    public UpdateCommand Update => Create<UpdateCommand>();

    public ExportCommand Export => new();

    /// <summary>Returns the command object for each target name. Skips targets that have none, such as <c>Docs</c>.</summary>
    public IReadOnlyList<Command> Of(IEnumerable<string> targets) => [.. targets.Select(Of).OfType<Command>()];

    private Command? Of(string target) => typeof(TargetCommands).GetProperty(target)?.GetValue(this) as Command;

    /// <summary>Creates a command. Each parameter of its constructor gets the value of the build's parameter with that name.</summary>
    private T Create<T>() where T : Command
    {
        var constructor = typeof(T).GetConstructors().Single();
        return (T)constructor.Invoke(Array.ConvertAll(constructor.GetParameters(), ValueOf));
    }

    private object? ValueOf(ParameterInfo option) => option.Name! switch
    {
        nameof(input.Root) => input.Root,
        nameof(IDestroy.Confirm) or nameof(IDestroy.DeleteData) => Consent(option.Name!),
        var name => option.ParameterType == typeof(bool) ? input.IsOn(name) : Text(name),
    };

    /// <summary>Returns null for a parameter that was not given, or was given without a value.</summary>
    private string? Text(string parameter) => input.Items(parameter) is [] ? null : input.Text(parameter);

    /// <summary>Ignores a value from a parameters file, because it would approve every later run too.</summary>
    private string? Consent(string parameter) => input.Of(parameter).Any(value => value.Place.IsFile) ? null : Text(parameter);
}
