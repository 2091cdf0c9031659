using System.Text.Json.Nodes;
using Amazon.ECS;
using Quorum.Base.Clients.Access;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Slots;

namespace Quorum.Scenarios.Features.Logins;

/// <summary>
/// An application that is configured only by the files that the Application command wrote. The simulated ECS starts its task but runs no
/// programs, so the sample programs run locally with the task's environment variables.
/// </summary>
internal sealed class ApplicationTask(Lab lab, string name)
{
    private readonly Dictionary<string, string?> _variables = [];
    private readonly string _folder = lab.PathOf($"artifacts/applications/{name}");

    public string Password => _variables["ELASTICSEARCH_LOGIN"]!.Split(':')[1];

    public void ForgetPassword() => _variables.Remove("ELASTICSEARCH_LOGIN");

    /// <param name="policyOwner">The application whose policy the execution role has.</param>
    public async Task<InstanceTask> StartAsync(string? policyOwner = null)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var secrets = ReadContainerEntries("secrets", "valueFrom");
        var registered = await aws.Ecs.RegisterTaskDefinitionAsync(new()
        {
            Family = name,
            ExecutionRoleArn = await AddRoleAsync(File.ReadAllText($"{_folder}/../{policyOwner ?? name}/policy.json")),
            NetworkMode = NetworkMode.Host,
            ContainerDefinitions =
            [
                new()
                {
                    Name = name, Image = "example.test/shop:1", MemoryReservation = 16, EntryPoint = ["/bin/true"],
                    Secrets = [.. secrets.Select(each => new Amazon.ECS.Model.Secret { Name = each.Key, ValueFrom = each.Value })],
                },
            ],
        });
        var cluster = lab.Settings.EcsClusterName;
        var instance = (await new EcsClusterReader(aws.Ecs, cluster).InstancesAsync(default))[0].ContainerInstanceArn;
        var tasks = await new InstanceTasks(aws.Ecs, cluster, lab.Clock)
            .RunAsync(registered.TaskDefinition.TaskDefinitionArn, [instance], TimeSpan.FromMinutes(5), default);

        await ReadVariablesAsync();
        return tasks.Single();
    }

    /// <summary>Reads the environment variables that ECS would now pass to a task of the application.</summary>
    public async Task<IReadOnlyDictionary<string, string?>> ReadVariablesAsync()
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        foreach (var (variable, value) in ReadContainerEntries("environment", "value")) _variables[variable] = value;
        foreach (var (variable, arn) in ReadContainerEntries("secrets", "valueFrom"))
            _variables[variable] = (await aws.Ssm.GetParameterAsync(new() { Name = arn, WithDecryption = true })).Parameter.Value;
        return _variables;
    }

    /// <summary>Creates a client with the settings that the task received when it last started.</summary>
    public HttpClient Client(string? ca = null) => new(DirectAccess.Create(
        ca ?? _variables["ELASTICSEARCH_CA"], new(_variables["ELASTICSEARCH_LOGIN"]!.Split(':')[0], Password), new(), connectsAnew: true))
    {
        BaseAddress = new(_variables["ELASTICSEARCH_URL"]!),
    };

    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        var run = await ProcessRun.RunAsync(ProcessRun.Start(program, _folder, arguments, _variables));
        Assert.True(run.ExitCode == 0, run.All);
        return run.Output;
    }

    private Dictionary<string, string> ReadContainerEntries(string list, string field)
    {
        var container = JsonNode.Parse(File.ReadAllText($"{_folder}/container.json"))!;
        return container[list]!.AsArray().ToDictionary(each => $"{each!["name"]}", each => $"{each![field]}");
    }

    // Adds the execution role as a team would in its own Pulumi program in infra/.
    private async Task<string> AddRoleAsync(string policy)
    {
        const string trust = """
            {"Statement":[{"Effect":"Allow","Action":["sts:AssumeRole"],"Principal":{"Service":"ecs-tasks.amazonaws.com"}}]}
            """;
        var settings = lab.Settings;
        var graph = JsonNode.Parse(File.ReadAllText(Path.Combine(settings.LocalFolder, "applied-graph.json")))!;
        Add("aws:iam/role:Role", new { name, assumeRolePolicy = trust });
        Add("aws:iam/rolePolicy:RolePolicy", new { role = name, policy });
        using var http = new LocalAccessKey(settings.LocalKeyFile).Client();
        (await http.PostAsJsonAsync($"{settings.LocalEndpoint}/_quorum/apply", graph)).EnsureSuccessStatusCode();
        return $"arn:aws:iam::{settings.AccountId}:role/{name}";

        void Add(string type, object inputs) => graph["resources"]!.AsArray().Add(new { type, name, urn = type, custom = true, inputs });
    }
}
