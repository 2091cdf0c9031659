using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;
using Quorum.LocalCloud.Resources;
using Quorum.Models.Ecs;

namespace Quorum.LocalCloud.Ecs;

/// <summary>ECS: the model in this world's time, and its operations on the wire.</summary>
internal static class EcsArea
{
    private const string Target = "AmazonEC2ContainerServiceV20141113", Unsupported = "UnsupportedFeatureException";
    private const int MaxNameLength = 255, MaxDescribed = 100, MaxServices = 10, MaxStarted = 10, MaxStartedBy = 128, Page = 100;

    public static void Map(World world, AwsOperations operations)
    {
        var options = new EcsOptions { Account = World.Account, Epoch = world.Epoch };
        var model = new EcsModel(world.Queue, world.Random, EcsTimings.Quick, options, new RuntimeSwitch(world), new TaskPreparer(world))
        {
            Region = world.Region ?? options.Region,
            FargateAddresses = () => world.Get<Inventory>().FargateAddresses,
        };
        var store = new EcsStore(world, model);
        world.Set(model);
        world.Set(store);
        world.State.Add(store);
        model.Changed = store.Changed;
        operations.AddService(Target, "ecs", EcsRights.Of);

        Add("CreateCluster", r =>
        {
            r.Refuse(Unsupported, "capacityProviders", "defaultCapacityProviderStrategy", "serviceConnectDefaults", "settings");
            var name = r.Text("clusterName") ?? "default";
            if (name.Length is 0 or > MaxNameLength || !name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
                throw EcsException.Invalid("Invalid identifier: Identifier is for " + name);
            var cluster = model.CreateCluster(name);
            model.TagCluster(cluster, TagLimits.TagsOf(r.Body));
            return new { cluster = new { clusterArn = cluster.Arn, clusterName = cluster.Name, status = "ACTIVE" } };
        });
        Add("ListClusters", r => List(r, "clusterArns", model.Clusters.Select(c => c.Arn)));
        Add("DescribeClusters", ClusterDescriptions.Describe);

        Add("ListContainerInstances", r =>
        {
            var instances = ClusterOf(r).Instances.AsEnumerable();
            if (r.Text("status") == "ACTIVE") instances = instances.Where(instance => instance.Status == EcsInstanceStatus.Active);
            else r.Refuse(Unsupported, "status");

            if (r.Text("filter") == "agentConnected==true") instances = instances.Where(instance => instance.AgentConnected);
            else r.Refuse(Unsupported, "filter");

            return List(r, "containerInstanceArns", instances.Select(instance => instance.Arn));
        });
        Add("DescribeContainerInstances", r => Describe(
            r, "containerInstances", "container-instance", MaxDescribed, EcsModel.FindInstance, EcsAnswers.Instance));
        Add("DeregisterContainerInstance", r =>
        {
            var instance = EcsModel.FindInstance(ClusterOf(r), r.Required("containerInstance", "InvalidParameterException"))
                ?? throw EcsException.Invalid("The container instance was not found.");
            if (instance.Tasks.Count > 0 && !r.Flag("force"))
                throw EcsException.Invalid("Found running tasks on the instance. Stop them, or deregister it by force.");
            model.DeregisterInstance(instance);
            return new { containerInstance = EcsAnswers.Instance(instance) };
        });

        Add("RegisterTaskDefinition", r =>
        {
            var definition = model.RegisterTaskDefinition(TaskDefinitionReader.Read(r));
            return new { taskDefinition = EcsAnswers.Definition(definition), tags = EcsAnswers.TagsOf(definition.Spec.Document) };
        });
        Add("DescribeTaskDefinition", r =>
        {
            var definition = model.TaskDefinition(r.Required("taskDefinition", "InvalidParameterException"));
            var tags = r.Texts("include").Contains("TAGS") ? EcsAnswers.TagsOf(definition.Spec.Document) : null;
            return new { taskDefinition = EcsAnswers.Definition(definition), tags };
        });
        Add("DeregisterTaskDefinition", r =>
        {
            var definition = model.DeregisterTaskDefinition(r.Required("taskDefinition", "InvalidParameterException"));
            return new { taskDefinition = EcsAnswers.Definition(definition) };
        });
        Add("ListTaskDefinitions", r =>
        {
            r.Refuse(Unsupported, "status");
            var families = model.Families.Where(f => r.Text("familyPrefix") is null or "" || f.Key == r.Text("familyPrefix"));
            var arns = families.SelectMany(f => f.Value).Where(d => !d.IsInactive).Select(d => d.Arn);
            return List(r, "taskDefinitionArns", r.Text("sort") == "DESC" ? arns.Reverse() : arns);
        });

        Add("CreateService", r =>
        {
            var (cluster, spec) = (ClusterOf(r), ServiceReader.Create(r));
            if (model.FindTaskDefinition(spec.TaskDefinition) is { } definition)
            {
                FargateRules.Check(spec, definition, r);
                ServiceReader.CheckBalancers(r, definition, world);
            }
            return new { service = EcsAnswers.Service(model.CreateService(cluster, spec)) };
        });
        Add("UpdateService", r =>
        {
            var name = r.Required("service", "InvalidParameterException");
            var before = EcsModel.FindService(ClusterOf(r), name) ?? throw EcsException.ServiceNotFound();
            var next = model.FindTaskDefinition(r.Text("taskDefinition") ?? "");
            if (next is not null) FargateRules.Check(before.Spec, next, r);
            ServiceReader.CheckBalancers(r, next ?? before.Primary.Definition, world);
            return new { service = EcsAnswers.Service(model.UpdateService(before.Cluster, name, ServiceReader.Update(r, before.Spec))) };
        });
        Add("DeleteService", r =>
        {
            var (cluster, name) = (ClusterOf(r), r.Required("service", "InvalidParameterException"));
            model.DeleteService(cluster, name, r.Flag("force"));
            return new { service = EcsAnswers.Service(EcsModel.FindService(cluster, name)!) };
        });
        // A deleted service is described, but no longer listed, while its tasks stop.
        Add("ListServices", r => List(
            r, "serviceArns", ClusterOf(r).Services.Where(s => s.Status == EcsServiceStatus.Active).Select(s => s.Arn), MaxServices));
        Add("DescribeServices", r =>
        {
            r.Refuse(Unsupported, "include");
            return Describe(r, "services", "service", MaxServices, EcsModel.FindService, EcsAnswers.Service);
        });

        Add("ListTasks", r =>
        {
            r.Refuse(Unsupported, "containerInstance", "family", "launchType", "startedBy");
            var cluster = ClusterOf(r);
            var service = r.Text("serviceName") is { Length: > 0 } name
                ? EcsModel.FindService(cluster, name) ?? throw EcsException.ServiceNotFound()
                : null;
            var desired = r.Text("desiredStatus") switch
            {
                null or "RUNNING" => EcsTaskStatus.Running,
                "STOPPED" => EcsTaskStatus.Stopped,
                var other => throw EcsException.Invalid($"Invalid desiredStatus {other}."),
            };
            var tasks = cluster.Tasks.Values.Where(t => t.DesiredStatus == desired && (service is null || t.Service == service));
            return List(r, "taskArns", tasks.Select(t => t.Arn));
        });
        Add("StartTask", r =>
        {
            r.Refuse(
                Unsupported, "group", "networkConfiguration", "overrides", "propagateTags", "referenceId", "volumeConfigurations");
            var (cluster, names, by) = (ClusterOf(r), r.Texts("containerInstances"), r.Text("startedBy") ?? "");
            var definition = model.ActiveTaskDefinition(r.Required("taskDefinition", "InvalidParameterException"));
            if (names.Count is 0 or > MaxStarted)
                throw EcsException.Invalid($"containerInstances must have 1 to {MaxStarted} elements.");
            if (by.Length > MaxStartedBy || !by.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' or '/'))
                throw EcsException.Invalid($"Invalid startedBy {by}.");
            if (names.Any(name => EcsModel.FindInstance(cluster, name) is { Status: EcsInstanceStatus.Draining }))
                throw AwsException.NotModelled("StartTask on a draining instance", Unsupported);
            var (tasks, failures) = (new List<object>(), new List<object>());
            foreach (var name in names)
            {
                var instance = EcsModel.FindInstance(cluster, name);
                var (task, refusal) = instance is null ? (null, "MISSING") : model.StartTask(instance, definition, by);
                if (task is null) failures.Add(Failure(r, cluster, "container-instance", instance?.Arn ?? name, refusal!));
                else tasks.Add(EcsAnswers.Task(task));
            }
            return new { tasks, failures };
        });
        Add("DescribeTasks", r => Describe(r, "tasks", "task", MaxDescribed, model.FindTask, EcsAnswers.Task));

        // Later tags need a right of their own. Only a cluster keeps them here.
        Add("TagResource", r =>
        {
            var arn = r.Required("resourceArn", "InvalidParameterException");
            if (model.Clusters.FirstOrDefault(cluster => cluster.Arn == arn) is { } tagged)
            {
                model.TagCluster(tagged, TagLimits.TagsOf(r.Body));
                return new { };
            }

            var isService = model.Clusters.SelectMany(cluster => cluster.Services).Any(service => service.Arn == arn);
            return isService || model.FindTaskDefinition(arn) is not null
                ? new { }
                : throw AwsException.NotModelled($"TagResource of {arn}", Unsupported);
        });

        // The model's errors become the wire's.
        void Add(string operation, Func<AwsRequest, object> handler) => operations.Add(Target, operation, request =>
        {
            model.Region = request.Region;
            try
            {
                return handler(request);
            }
            catch (EcsException e)
            {
                throw new AwsException(e.Code, e.Message);
            }
        });

        EcsCluster ClusterOf(AwsRequest r) => model.Cluster(r.Text("cluster"));

        static Dictionary<string, object> List(AwsRequest r, string member, IEnumerable<string> arns, int usual = Page)
        {
            var (page, next) = r.Page(arns.ToList(), PageForm.Usual, Page, usual);
            var answer = new Dictionary<string, object> { [member] = page };
            if (next is not null) answer["nextToken"] = next;
            return answer;
        }

        Dictionary<string, object> Describe<T>(
            AwsRequest r, string member, string kind, int most, Func<EcsCluster, string, T?> find, Func<T, object> show) where T : class
        {
            var (cluster, names) = (ClusterOf(r), r.Texts(member));
            if (names.Count == 0 || names.Count > most) throw EcsException.Invalid($"{member} must have 1 to {most} elements.");
            var found = names.Select(name => (Name: name, Thing: find(cluster, name))).ToList();
            return new()
            {
                [member] = found.Select(each => each.Thing).OfType<T>().Select(show),
                ["failures"] = found.Where(each => each.Thing is null)
                    .Select(each => Failure(r, cluster, kind, each.Name, "MISSING")),
            };
        }

        static object Failure(AwsRequest r, EcsCluster cluster, string kind, string nameOrArn, string reason) => new
        {
            arn = nameOrArn.StartsWith("arn:", StringComparison.Ordinal)
                ? nameOrArn
                : $"arn:aws:ecs:{r.Region}:{World.Account}:{kind}/{cluster.Name}/{nameOrArn}",
            reason,
        };
    }
}
