using Amazon.Runtime;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Running;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.LocalCloud.Iam;
using Quorum.Operations.Destroying;
using Quorum.Operations.Rotation;
using Quorum.Pipeline.Plan.Guards;
using Quorum.Testing.Machine;

namespace Quorum.Scenarios.Pipeline.Plan.Guards;

public sealed class PreviewGuardTests : GuardScenario
{
    [Fact]
    [FromNothing]
    public void Settings_WithoutTlsOrWithoutAPin_AreRefused()
    {
        Lab.Set("ElasticsearchVersion", "8.17.3");

        Assert.NotNull(SecretGuards.CheckTlsStaysOn(Context.Settings with { Security = "off" }));
        Assert.NotNull(ImageGuards.CheckPinned(new(Context, Context.Settings with { Cloud = CloudKind.Aws })));
    }

    [Fact]
    public async Task Certificates_ThatHaveExpired_AreRefusedWithoutAWrite()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var recorded = await Secrets.ReadAsync(Names.TlsState, Lab.Cancellation);
        await Lab.AgeCertificatesAsync(TimeSpan.FromDays(-1));
        await Context.Aws.Ssm.PutParameterAsync(new() { Name = Names.TlsState, Value = recorded, Type = "String", Overwrite = true });
        var provisionedRun = new GuardedRun(NewRun());
        provisionedRun.Results.Cluster.Updated = cluster;
        provisionedRun.Results.Cluster.IncludesTheStack = true;
        var runner = new Runner();

        await runner.RunAsync(() => SecretGuards.ReadCertificateDatesAsync(new(NewRun()) { IsPreview = true }));
        await runner.RunAsync(() => SecretGuards.ReadCertificateDatesAsync(provisionedRun));
        var certificateDates = await SecretGuards.ReadCertificateDatesAsync(new(NewRun()));

        Assert.Empty(runner.Writes);
        Assert.NotNull(SecretGuards.Evaluate(certificateDates! with { Now = Lab.Clock.Now.AddYears(20) }));
    }

    [Fact]
    public async Task Roles_OfTheWorkflows_AreToldWhatTheyMayNotDo()
    {
        Lab.SetInfraOption("gitHubRepository", "octo-org@1234/octo-repo@5678");
        await Lab.MustAsync("ProvisionInfra");
        Lab.Set("Kibana", "true");
        Lab.SetInfraOption("httpsCertificate", $"{Names.Path}/missing");
        var deploy = NewRunAs("deploy");

        await Assert.ThrowsAsync<NotCheckedException>(() => SecretGuards.RequireHttpsAsync(new(NewRunAs("nightly")) { IsPreview = true }));
        await Assert.ThrowsAsync<StageException>(() => ImageGuards.RequireKibanaAsync(new(deploy) { Stage = GuardPoint.Build }));
        await Assert.ThrowsAnyAsync<AmazonServiceException>(() => ImageGuards.RequireKibanaAsync(new(deploy)));
        var refusal = await Assert.ThrowsAsync<StageException>(() => new DestroyCommand(null, null).PreviewAsync(deploy));
        Assert.Contains("the deploy role may not delete", refusal.Message);

        var expired = new GuardedRun(NewRunAs("expired", validHours: -1)) { Stage = GuardPoint.Build };
        await Assert.ThrowsAnyAsync<AmazonServiceException>(() => ImageGuards.RequireKibanaAsync(expired));
    }

    [Fact]
    public async Task Scan_OfEachImage_IsChecked()
    {
        Lab.Conditions.Exchanges = [];
        Invocation.Current = new(Lab.Profile, [], []);
        await ImageGuards.RequireScanAsync(new(NewRun()));
        Assert.Contains(Lab.Conditions.Exchanges, exchange => exchange.Call.Contains("DescribeImageScanFindings"));

        Lab.Set("Kibana", "true");
        Lab.Copy.Write("images/kibana/scan-exceptions.json", """[{"name": "CVE-1", "until": "2030-01-01", "reason": ""}]""");
        var run = new GuardedRun(NewRun() with { Context = ContextOf(Lab.Settings) });

        var refusal = await Assert.ThrowsAsync<StageException>(() => ImageGuards.RequireScanAsync(run));
        Assert.Contains("gives no reason", refusal.Message);
    }

    [Fact]
    public async Task Service_OfTheTeam_IsNoSlot()
    {
        var ecs = Context.Aws.Ecs;
        await ecs.RegisterTaskDefinitionAsync(
            new() { Family = "shop", ContainerDefinitions = [new() { Name = "shop", Image = "shop", Memory = 64 }] });
        await ecs.CreateServiceAsync(new() { Cluster = Lab.ClusterName, ServiceName = "shop", TaskDefinition = "shop", DesiredCount = 0 });

        var blocked = await BlockedSlotChanges.ReadAsync(Context, [.. PlannedNode.Of(Context.Settings.Infra.Slots)], Lab.Cancellation);

        Assert.Empty(blocked);
    }

    [Fact]
    public async Task Task_ThatIsStillStopping_NeedsItsCertificates()
    {
        var cluster = await Context.FindClusterAsync(Lab.Cancellation);
        var next = TlsState.First with { Certificates = 2, Step = RotationStep.Certificates };
        var revisions = await cluster.Site.WithPresentCertificatesAsync(next, Lab.Cancellation);
        await Context.Aws.Ecs.UpdateServiceAsync(
            new() { Cluster = Lab.ClusterName, Service = "es-b1", TaskDefinition = revisions["es-b1"], DesiredCount = 0 });
        while (await Lab.StoppedTasksAsync() is []) await Lab.Clock.Delay(TimeSpan.FromMilliseconds(1), Lab.Cancellation);

        Assert.Contains("es-b1", await new CertificatesInEcs(cluster).OutdatedSlotsAsync(next, Lab.Cancellation));
    }

    private CommandRun NewRunAs(string roleName, int validHours = 1)
    {
        var context = ContextOf(Lab.Settings);
        var role = context.Settings.Infra.RoleName(roleName);
        var arn = $"arn:aws:sts::{context.Settings.AccountId}:assumed-role/{role}/job";
        var key = $"ASIA{roleName.ToUpperInvariant()}";
        Lab.World.Do(
            () => Lab.World.Get<Sessions>().Add(new(key, role, arn, "job", Lab.Clock.Now.AddHours(validHours), "its key", "token")));
        context.Aws.RoleCredentials = new SessionAWSCredentials(key, "its key", "token");
        return NewRun() with { Context = context };
    }
}
