using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Quorum.Foundation;

namespace Build.Tests.Secrets;

/// <summary>
/// Planted secrets in every place one can enter, and a search for them in everything that runs of the real program leave behind: output,
/// job summary, artifacts, .nuke, the embedded AWS's state and log, and the arguments of every process while it runs.
/// </summary>
[Trait(Tier.Name, Tier.Ci)]
[Trait("Weight", "28")]
public sealed class LeakTests
{
    private const string SsmTarget = "AmazonSSM";

    [Fact]
    public async Task Runs_WithSecretsInEveryPlace_LeaveNoneBehind()
    {
        await using var copy = new RepositoryCopy();
        using var runner = new TemporaryFolder();
        var planted = new PlantedSecrets();
        var environment = new Dictionary<string, string?>
        {
            ["AWS_SECRET_ACCESS_KEY"] = planted.Make("aws-secret"),
            ["AWS_SESSION_TOKEN"] = planted.Make("aws-session/+="),
            ["PULUMI_CONFIG_PASSPHRASE"] = planted.Make("passphrase"),
            ["PULUMI_ACCESS_TOKEN"] = planted.Make("pulumi"),
            ["GITHUB_TOKEN"] = planted.Make("github"),
            ["NPM_CONFIG_PROXY"] = $"http://robot:{planted.Make("proxy")}@127.0.0.1:9",
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_STEP_SUMMARY"] = runner.Write("summary", ""),
            ["GITHUB_OUTPUT"] = runner.Write("output", ""),
        };
        var said = new List<ProcessResult>();
        var port = copy.Port;
        async Task<ProcessResult> RunAsync(params string[] arguments)
        {
            var result = await copy.RunWithAsync(environment, [.. arguments, "--local-port", $"{port}", .. Small]);
            said.Add(result);
            return result;
        }
        async Task<string> DigestAsync() =>
            (await File.ReadAllTextAsync(runner.At("output"))).Split("digest<<")[^1].Split('\n')[1];
        using var watch = new ArgumentWatch(planted);

        Assert.True((await RunAsync("LocalUp")).ExitCode == 0, said[^1].All);
        // In SSM before the first run: it is kept as the superuser's password, and so goes through every part that a generated one does.
        await copy.AwsAsync(
            $"{SsmTarget}.PutParameter",
            new JsonObject
            {
                ["Name"] = "/quorum/quorum-local/elastic-password",
                ["Type"] = "SecureString",
                ["Value"] = planted.Make("superuser"),
            }.ToJsonString());
        Assert.True((await RunAsync("Deploy")).ExitCode == 0, said[^1].All);
        var running = await DigestAsync();
        foreach (var arguments in new string[][] { ["Status"], ["Status", "--json"], ["Verify"], ["Snapshot"] })
            Assert.True((await RunAsync(arguments)).ExitCode == 0, said[^1].All);
        foreach (var path in Paths) await CollectAsync(copy, path, planted);
        Assert.True(planted.Count > 12, $"only {planted.Count} secrets are known: the passwords and keys of SSM were not read");
        AssertNone(planted, said, copy.At("artifacts"), copy.At(".nuke"), runner.Path);

        // A way in for people: both ways say how to ask, neither says with what; and the session's own token is gone with it.
        Assert.True((await RunAsync("Connect")).ExitCode == 0, said[^1].All);
        if (ProcessRun.CanInterrupt)
        {
            string[] connect =
            [
                "Connect", "--cluster-access", "ssm", "--connect-port", $"{RepositoryCopy.FreePort()}", "--local-port", $"{port}",
            ];
            said.Add(
                await copy.RunWithAsync(
                    environment, [.. connect, .. Small], ("Press Ctrl+C to disconnect.", pid => AskAsync(pid, copy, planted))));
            Assert.Contains("curl -K ", said[^1].Output, StringComparison.Ordinal);
        }
        AssertNone(planted, said, copy.At("artifacts"), copy.At(".nuke"), runner.Path);

        // New secrets: on the way, when AWS refuses one by quoting it, and when all went well.
        var before = planted.Count;
        await using (var refusing = new QuotingProxy(copy.Port, "/users/quorum-", value => planted.Add("refused", value)))
        {
            // The build finds the embedded AWS by this file: process id and port.
            var found = Path.Combine(copy.LocalFolder, "pid");
            var kept = await File.ReadAllTextAsync(found);
            await File.WriteAllTextAsync(found, $"{copy.CloudPid}\n{refusing.Port}\n");
            Assert.NotEqual(0, (await RunAsync("RotateSecrets")).ExitCode);
            await File.WriteAllTextAsync(found, kept);
        }
        Assert.True(planted.Count > before, "no value was quoted");
        Assert.Contains($"Value '{Redaction.Mark}' at 'value' failed to satisfy constraint", said[^1].All, StringComparison.Ordinal);
        AssertNone(planted, said, copy.At("artifacts"), copy.At(".nuke"), runner.Path);
        Assert.True((await RunAsync("RotateSecrets")).ExitCode == 0, said[^1].All);
        before = planted.Count;
        foreach (var path in Paths) await CollectAsync(copy, path, planted);
        Assert.True(planted.Count > before, "nothing new was read after the rotation");
        AssertNone(planted, said, copy.At("artifacts"), copy.At(".nuke"), runner.Path);

        // In a line of the Dockerfile, which is quoted when it is refused.
        var dockerfile = copy.At("images/elasticsearch/Dockerfile");
        var recipe = await File.ReadAllTextAsync(dockerfile);
        await File.WriteAllTextAsync(dockerfile, $"{recipe}\nCOPY {environment["GITHUB_TOKEN"]} /usr/share/x\n");
        Assert.NotEqual(0, (await RunAsync("BuildImage")).ExitCode);
        Assert.Contains(Redaction.Mark, said[^1].All, StringComparison.Ordinal);
        await File.WriteAllTextAsync(dockerfile, recipe);
        AssertNone(planted, said, copy.At("artifacts"), runner.Path);

        // In a parameters file, in a place where it is shown: the value that is wrong.
        var file = copy.At(".nuke/parameters.json");
        var parameters = await File.ReadAllTextAsync(file);
        await File.WriteAllTextAsync(
            file,
            parameters.Replace(
                "\"Cloud\"",
                $"\"BaseImage\": \"https://robot:{planted.Make("registry")}@registry.test/es:8.19.26\",\n\"Cloud\"",
                StringComparison.Ordinal));
        Assert.NotEqual(0, (await RunAsync("Deploy", "--verbosity", "verbose")).ExitCode);
        Assert.Contains(Redaction.Mark, said[^1].All, StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, parameters);
        AssertNone(planted, said, copy.At("artifacts"), runner.Path);

        // In what Elasticsearch and ECS answer: a node says which setting it does not know, ECS says why the task ended, the roll reports
        // it.
        var passphrase = environment["PULUMI_CONFIG_PASSPHRASE"]!;
        await File.AppendAllTextAsync(copy.At("images/elasticsearch/config/elasticsearch.yml"), $"\nno.such.{passphrase}: true\n");
        var failed = await RunAsync("Deploy");
        Assert.NotEqual(0, failed.ExitCode);
        Assert.Contains($"unknown setting [no.such.{Redaction.Mark}", failed.All, StringComparison.Ordinal);
        // The workflow's output names what runs, not what was pushed.
        Assert.Equal(running, await DigestAsync());
        AssertNone(planted, said, copy.At("artifacts"), runner.Path);
        Assert.Contains(Redaction.Mark, await File.ReadAllTextAsync(copy.At("artifacts/RollService.json")), StringComparison.Ordinal);

        Assert.Empty(watch.Found);
        Assert.True(watch.Looked > 0, "no process was looked at");
        // All of this finds what is there: the same search for something that is no secret.
        Assert.NotEmpty(new PlantedSecrets("quorum-local").In(said, [copy.At("artifacts"), copy.At(".nuke"), runner.Path]));
    }

    private static readonly string[] Small = ["--local-runtime", "simulated", "--slots-per-zone", "1"];

    private static readonly string[] Paths = ["/quorum/quorum-local", "/quorum-ca/quorum-local"];

    // As a person does: asks by the line that was printed, then Ctrl+C. The token is as good as a password as long as the port is open.
    private static async Task AskAsync(int pid, RepositoryCopy copy, PlantedSecrets planted)
    {
        var header = File.ReadAllLines(Assert.Single(Directory.GetFiles(copy.At(".nuke/temp"), "*-connect.curl")))[0];
        planted.Add("connect", header[(header.LastIndexOf(' ') + 1)..].TrimEnd('"'));
        await ProcessRun.InterruptAsync(pid);
    }

    private static void AssertNone(PlantedSecrets planted, IReadOnlyList<ProcessResult> said, params string[] folders) =>
        Assert.Empty(planted.In(said, folders));

    private static async Task CollectAsync(RepositoryCopy copy, string path, PlantedSecrets planted)
    {
        string? next = null;
        do
        {
            var page = await copy.AwsAsync(
                $"{SsmTarget}.GetParametersByPath",
                new JsonObject { ["Path"] = path, ["Recursive"] = true, ["WithDecryption"] = true, ["NextToken"] = next }.ToJsonString());
            foreach (var parameter in page["Parameters"]!.AsArray().Where(each => each!["Type"]!.ToString() == "SecureString"))
                planted.Add(parameter!["Name"]!.ToString(), parameter["Value"]!.ToString());
            next = page["NextToken"]?.ToString();
        }
        while (next is { Length: > 0 });
    }

    /// <summary>Secrets, and where they are found.</summary>
    private sealed class PlantedSecrets
    {
        private const int KeyLine = 40;

        private readonly ConcurrentDictionary<string, string> _forms = new(StringComparer.Ordinal);
        private int _count;

        public PlantedSecrets()
        {
        }

        public PlantedSecrets(string text) => _forms[text] = text;

        public int Count => _count;

        public string Make(string name)
        {
            var secret = $"planted{Guid.NewGuid():N}{name}";
            Add(name, secret);
            return secret;
        }

        public void Add(string name, string secret)
        {
            _count++;
            if (secret.Contains("-----BEGIN", StringComparison.Ordinal))
            {
                // Only keys: certificates are for everybody to see.
                var key = secret.Split("-----BEGIN PRIVATE KEY-----").Skip(1).FirstOrDefault() ?? "";
                foreach (var line in key.Split('\n').Where(line => line.Length >= KeyLine)) _forms[line] = name;
                return;
            }
            foreach (var form in new[] { secret, Uri.EscapeDataString(secret), Convert.ToBase64String(
                Encoding.UTF8.GetBytes(secret)), Convert.ToBase64String(Encoding.UTF8.GetBytes($"elastic:{secret}")) })
                _forms[form] = name;
        }

        public IEnumerable<string> NamesIn(string text) =>
            _forms.Where(form => text.Contains(form.Key, StringComparison.Ordinal)).Select(form => form.Value).Distinct();

        public IReadOnlyList<string> In(IReadOnlyList<ProcessResult> said, IReadOnlyList<string> folders) =>
        [
            .. said.Index().SelectMany(run => NamesIn(run.Item.All).Select(name => $"{name} in the output of run {run.Index}")),
            // The lock is empty, and nobody but its holder may open it.
            .. folders.Where(Directory.Exists).SelectMany(
                folder => Directory.EnumerateFiles(
                    folder,
                    "*",
                    SearchOption.AllDirectories)).Where(file => Path.GetFileName(file) != "lock").SelectMany(
                        file => NamesIn(RepositoryCopy.Read(file)).Select(name => $"{name} in {file}")),
        ];
    }

    /// <summary>Looks at the arguments of all processes as long as it lives.</summary>
    private sealed class ArgumentWatch : IDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _task;
        private int _looked;

        public ArgumentWatch(PlantedSecrets planted) => _task = Task.Run(async () =>
        {
            var seen = new HashSet<(string Arguments, int Secrets)>();
            while (!_stop.IsCancellationRequested)
            {
                foreach (var process in Directory.Exists("/proc") ? Directory.EnumerateDirectories("/proc") : [])
                {
                    if (!char.IsAsciiDigit(process[^1])) continue;

                    try
                    {
                        var arguments = File.ReadAllText(Path.Combine(process, "cmdline"));
                        if (!seen.Add((arguments, planted.Count))) continue;

                        Interlocked.Increment(ref _looked);
                        foreach (var name in planted.NamesIn(arguments))
                            Found.Enqueue($"{name} in the arguments of {arguments.Replace('\0', ' ')}");
                    }
                    catch (Exception e) when (e is IOException or UnauthorizedAccessException)
                    {
                        // The process has ended.
                    }
                }
                await Task.Delay(TimeSpan.FromMilliseconds(50));
            }
        });

        public ConcurrentQueue<string> Found { get; } = new();

        public int Looked => Volatile.Read(ref _looked);

        public void Dispose()
        {
            _stop.Cancel();
            _task.Wait();
            _stop.Dispose();
        }
    }
}
