namespace Quorum.Models.Ecs;

internal sealed partial class EcsModel
{
    /// <summary>By name or ARN. An INACTIVE one is found until another takes its name.</summary>
    public static EcsService? FindService(EcsCluster cluster, string nameOrArn)
    {
        var name = LastSegment(nameOrArn);
        foreach (var service in cluster.Services) if (service.Name == name) return service;
        return null;
    }

    public EcsService CreateService(EcsCluster cluster, EcsServiceSpec spec)
    {
        var former = FindService(cluster, spec.Name);
        if (former is { Status: EcsServiceStatus.Active }) throw EcsException.Invalid("Creation of service was not idempotent.");
        if (former is { Status: EcsServiceStatus.Draining })
            throw EcsException.Invalid("Unable to Start a service that is still Draining.");
        Check(spec);
        var definition = ActiveTaskDefinition(spec.TaskDefinition);
        if (former is not null) cluster.Services.Remove(former);
        var service = new EcsService
        {
            Arn = $"{ArnPrefix}service/{cluster.Name}/{spec.Name}",
            Spec = spec,
            CreatedAt = Now,
            Cluster = cluster,
        };
        cluster.Services.Add(service);
        BeginDeployment(service, definition);
        Kick(service);
        Touch(service);
        return service;
    }

    /// <summary>
    /// A different task definition or <see cref="EcsServiceUpdate.ForceNewDeployment"/> mints a deployment; nothing else does.
    /// </summary>
    public EcsService UpdateService(EcsCluster cluster, string nameOrArn, EcsServiceUpdate update)
    {
        var service = FindService(cluster, nameOrArn) ?? throw EcsException.ServiceNotFound();
        if (service.Status != EcsServiceStatus.Active) throw EcsException.ServiceNotActive();
        var definition = update.TaskDefinition is { } name ? ActiveTaskDefinition(name) : service.Primary.Definition;
        var spec = service.Spec with
        {
            TaskDefinition = definition.Arn,
            DesiredCount = update.DesiredCount ?? service.DesiredCount,
            Configuration = update.Configuration ?? service.Spec.Configuration,
            Constraints = update.Constraints ?? service.Spec.Constraints,
            Document = update.Document ?? service.Spec.Document,
        };
        Check(spec);
        if (spec.DesiredCount != service.DesiredCount)
        {
            service.Primary.DesiredCount = spec.DesiredCount;
            service.Primary.UpdatedAt = Now;
            service.Steady = false;
        }
        service.Spec = spec;
        if (update.ForceNewDeployment || definition != service.Primary.Definition) BeginDeployment(service, definition);
        service.NotBefore = TimeSpan.Zero;
        Kick(service);
        Touch(service);
        return service;
    }

    /// <summary>DRAINING until the tasks are gone, then INACTIVE.</summary>
    public void DeleteService(EcsCluster cluster, string nameOrArn, bool force)
    {
        var service = FindService(cluster, nameOrArn);
        if (service is null or { Status: EcsServiceStatus.Inactive }) throw EcsException.ServiceNotFound();
        if (!force && service.DesiredCount > 0) throw EcsException.Invalid("The service cannot be stopped while it is scaled above 0.");
        service.Status = EcsServiceStatus.Draining;
        service.Spec = service.Spec with { DesiredCount = 0 };
        service.Primary.DesiredCount = 0;
        Kick(service);
        Touch(service);
    }

    private void BeginDeployment(EcsService service, EcsTaskDefinition definition)
    {
        var name = $"{service.Cluster.Name}/{service.Name}";
        var deployment = new EcsDeployment
        {
            RevisionArn = $"{ArnPrefix}service-revision/{name}/{NewNumber()}",
            Id = "ecs-svc/" + NewNumber(),
            RecordArn = $"{ArnPrefix}service-deployment/{name}/{NewId()[..20]}",
            DefinitionArn = definition.Arn,
            Definition = definition,
            CreatedAt = Now,
            UpdatedAt = Now,
            DesiredCount = service.DesiredCount,
        };
        deployment.RolloutReason = $"ECS deployment {deployment.Id} in progress.";
        service.Deployments.Insert(0, deployment);
        service.Steady = false;
        service.StartFailures = 0;
        service.NotBefore = TimeSpan.Zero;
    }

    private static string GroupOf(EcsService service) => "service:" + service.Name;

    private void Say(EcsService service, string message)
    {
        if (!_options.KeepEvents) return;
        service.Events.Insert(0, new EcsServiceEvent(NewId(), Now, $"(service {service.Name}) {message}"));
        if (service.Events.Count > EcsService.MaxEvents) service.Events.RemoveAt(EcsService.MaxEvents);
    }

    private static void Check(EcsServiceSpec spec)
    {
        if (spec.DesiredCount < 0) throw EcsException.Invalid("desiredCount must be 0 or more.");
        foreach (var constraint in spec.Constraints) constraint.Check();
        var wrong = spec.Configuration switch
        {
            { MinimumHealthyPercent: < 0 } => "minimumHealthyPercent must be 0 or more.",
            { MaximumPercent: < 1 } => "maximumPercent must be above 0.",
            { MinimumHealthyPercent: 100, MaximumPercent: 100 } =>
                "Both maximumPercent and minimumHealthyPercent cannot be 100 as this will block deployments.",
            { Rollback: true } => "A rollback by the deployment circuit breaker is not modelled.",
            var (minimum, maximum, _, _) when minimum > maximum => "maximumPercent must be at least minimumHealthyPercent.",
            _ => null,
        };
        if (wrong is not null) throw EcsException.Invalid(wrong);
    }
}
