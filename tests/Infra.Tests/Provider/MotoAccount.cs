using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Amazon.Runtime;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Clients.Local;
using Quorum.Infra;

namespace Infra.Tests.Provider;

internal sealed record NeededPermission(string Action, string Resource, Dictionary<string, string> Context);

/// <summary>
/// A mock AWS account in moto. OpenTofu applies Quorum's resource graph to it with Terraform's AWS provider. Pulumi's provider wraps the
/// same code, so the results show what Pulumi would reject, replace or remove. The account enforces no permissions and runs no instances.
/// </summary>
internal sealed class MotoAccount : IDisposable
{
    private const string Installer = ".github/scripts/install-provider.sh", ProviderSource = "registry.terraform.io/hashicorp/aws";

    private static readonly string ToolsFolder = Path.Combine(ProcessRun.Repository, ".nuke", "temp", "tools", "provider");
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    private readonly TemporaryFolder _folder = new();
    private readonly int _port = TestPorts.FindFree();
    private readonly InfraConfig _accountConfig;
    private readonly Process _moto;
    private JsonNode _schema = null!;

    private MotoAccount(InfraConfig accountConfig)
    {
        _accountConfig = accountConfig;
        var server = Path.Combine(ProcessRun.Repository, "tests", "Infra.Tests", "Provider", "start-moto.py");
        _moto = Process.Start(StartInfo("python/bin/python", server, "--host", "127.0.0.1", "--port", $"{_port}"))!;

        // Moto logs each request, and would block on a full pipe if nothing read its output.
        _moto.BeginOutputReadLine();
        _moto.BeginErrorReadLine();
    }

    public string Url => $"http://127.0.0.1:{_port}";

    /// <summary>The account's contents as the last plan read them, before that plan was applied.</summary>
    public AccountContents Contents { get; private set; } = new([]);

    /// <param name="accountConfig">The configuration that provides the account id and the region.</param>
    public static async Task<MotoAccount> StartAsync(InfraConfig accountConfig)
    {
        Assert.SkipUnless(File.Exists(Path.Combine(ToolsFolder, "installed")), $"{Installer} installs OpenTofu, the provider and moto.");
        var account = new MotoAccount(accountConfig);
        try
        {
            await account.PrepareAsync();
            return account;
        }
        catch
        {
            account.Dispose();
            throw;
        }
    }

    /// <summary>Reads the account again, and compares it with the graph of this configuration.</summary>
    /// <param name="refresh">If false, the plan uses only the saved state and does not read the account.</param>
    public async Task<List<PlannedStep>> PlanAsync(InfraConfig config, bool refresh = true)
    {
        _folder.Write("graph.tf.json", new TofuFile(await ProgramRun.OfAsync(config), _schema).Write());
        await TofuAsync("plan", "-out=plan", "-concise", $"-refresh={(refresh ? "true" : "false")}");
        var plan = JsonNode.Parse(await TofuAsync("show", "-json", "plan"))!;
        Contents = AccountContents.Of(plan);
        return [.. plan["resource_changes"]!.AsArray().Select(change => PlannedStep.Of(change!)).OfType<PlannedStep>()];
    }

    /// <returns>The steps that were taken.</returns>
    public async Task<List<PlannedStep>> ApplyAsync(InfraConfig config, bool refresh = true)
    {
        var steps = await PlanAsync(config, refresh);

        // High parallelism is cheap, because the provider spends most of its time sleeping between polls.
        await TofuAsync("apply", "-parallelism=40", "-concise", "plan");
        return steps;
    }

    /// <summary>Returns the attributes of an applied resource, such as its <c>id</c> and <c>arn</c>, from the state.</summary>
    public JsonNode AttributesOf(string name)
    {
        var resources = JsonNode.Parse(File.ReadAllText(_folder.At("terraform.tfstate")))!["resources"]!.AsArray();
        return resources.Single(resource => $"{resource!["name"]}" == name)!["instances"]![0]!["attributes"]!;
    }

    /// <summary>Imports an existing resource into the state in place of an applied resource, as Quorum's adoption does.</summary>
    /// <param name="address">The resource's OpenTofu address, in the form <c>type.name</c>.</param>
    public async Task AdoptAsync(string address, string id)
    {
        await TofuAsync("state", "rm", address);
        await TofuAsync("import", address, id);
    }

    /// <summary>Returns the permissions that the recorded AWS calls required, and clears the recording.</summary>
    public List<NeededPermission> TakePermissions() => TakeRecorded<NeededPermission>("rights.jsonl");

    /// <summary>Returns the recorded request fields, and clears the recording.</summary>
    public List<SentField> TakeFields() => TakeRecorded<SentField>("fields.jsonl");

    /// <summary>
    /// Calls the mock account through boto3, bypassing the stack: <c>CallAsync("ec2", "create_vpc", new { CidrBlock })</c>.
    /// </summary>
    public async Task<JsonNode> CallAsync(string service, string operation, object request)
    {
        const string script = """
            import boto3, json, sys
            service, operation, request = sys.argv[1:]
            answer = getattr(boto3.client(service), operation)(**json.loads(request))
            print(json.dumps(answer, default=str))
            """;
        return JsonNode.Parse(await RunAsync("python/bin/python", "-c", script, service, operation, JsonSerializer.Serialize(request)))!;
    }

    /// <summary>Returns a client for the calls that Quorum makes without an SDK.</summary>
    public HttpClient SigningClient(string service)
    {
        var socketsHandler = new SocketsHttpHandler { UseProxy = false };
        var signing = new SigningHandler(new BasicAWSCredentials("moto", "moto"), _accountConfig.Region, service)
        {
            InnerHandler = socketsHandler
        };
        return new(signing) { BaseAddress = new(Url) };
    }

    public void Dispose()
    {
        _moto.Kill();
        _moto.WaitForExit();
        _moto.Dispose();
        _folder.Dispose();
    }

    private List<T> TakeRecorded<T>(string fileName)
    {
        var file = _folder.At(fileName);
        var lines = File.Exists(file) ? File.ReadAllLines(file) : [];
        File.Delete(file);
        return [.. lines.Distinct().Select(line => JsonSerializer.Deserialize<T>(line, JsonSerializerOptions.Web)!)];
    }

    private async Task PrepareAsync()
    {
        _folder.Write("provider.tf.json", $$"""{ "terraform": { "required_providers": { "aws": { "source": "{{ProviderSource}}" } } } }""");
        await TofuAsync("init", $"-plugin-dir={ToolsFolder}/tofu/plugins");
        var schemas = JsonNode.Parse(await TofuAsync("providers", "schema", "-json"), null, new() { MaxDepth = 256 })!;
        _schema = schemas["provider_schemas"]![ProviderSource]!;

        while (LocalPorts.IsFree(_port))
        {
            Assert.False(_moto.HasExited, $"moto did not start: delete {ToolsFolder}, and run {Installer}");
            await Task.Delay(PollInterval);
        }
    }

    private Task<string> TofuAsync(params string[] arguments) => RunAsync("tofu/bin/tofu", arguments);

    private async Task<string> RunAsync(string tool, params string[] arguments)
    {
        var run = await ProcessRun.RunAsync(StartInfo(tool, arguments));
        Assert.True(run.ExitCode == 0, $"{tool} {arguments[0]} failed: {run.Error}");
        return run.Output;
    }

    private ProcessStartInfo StartInfo(string tool, params string[] arguments)
    {
        return ProcessRun.Start(Path.Combine(ToolsFolder, tool), _folder.Path, arguments, new Dictionary<string, string?>
        {
            ["HOME"] = _folder.Path,
            ["AWS_ENDPOINT_URL"] = Url,
            // Some clients add a prefix to the endpoint's host name. Using moto as the proxy keeps their requests on this machine.
            ["HTTP_PROXY"] = Url,
            ["HTTPS_PROXY"] = Url,
            ["NO_PROXY"] = "127.0.0.1",
            ["AWS_ACCESS_KEY_ID"] = "moto",
            ["AWS_SECRET_ACCESS_KEY"] = "moto",
            ["AWS_DEFAULT_REGION"] = _accountConfig.Region,
            ["MOTO_ACCOUNT_ID"] = _accountConfig.AccountId,
            ["CHECKPOINT_DISABLE"] = "1",
            ["TF_CLI_ARGS"] = "-no-color",
        });
    }
}
