using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;

namespace Quorum.Testing;

/// <summary>
/// A root of its own for the real built program: parameters, image and infra/ copied, an embedded AWS on a port of its own that
/// is ended, with its data, afterwards.
/// </summary>
internal sealed partial class RepositoryCopy : IAsyncDisposable
{
    private const string Profile = ".nuke/parameters.json";

    private readonly TemporaryFolder _folder;

    public RepositoryCopy(bool prefersMemory = false)
    {
        _folder = new(prefersMemory);
        // Profiles as they came: a team's own names its account, and its tests must pass before it deploys.
        foreach (var file in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, ".nuke"), "*.json"))
            Write($".nuke/{Path.GetFileName(file)}", OfATeam().Replace(File.ReadAllText(file), "${name}\"\""));
        Write(Profile, File.ReadAllText(Path.Combine(ProcessRun.Repository, Profile)));
        foreach (var file in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "images"), "*", SearchOption.AllDirectories))
            File.Copy(file, _folder.Write(Path.GetRelativePath(ProcessRun.Repository, file), ""), overwrite: true);

        Directory.CreateDirectory(At("infra"));
        foreach (var entry in Directory.EnumerateFiles(Path.Combine(ProcessRun.Repository, "infra")))
            if (Path.GetFileName(entry) is var name and not "ami.lock.json") File.Copy(entry, At($"infra/{name}"));
        Port = FreePort();
    }

    public string Root => _folder.Path;

    public int Port { get; }

    public string LocalFolder => At(".nuke/temp/local/local");

    /// <summary>The embedded AWS's key, for AWS's own tools.</summary>
    public string KeyFile => Path.Combine(LocalFolder, "credentials");

    /// <summary>A call as any AWS tool sends it.</summary>
    public async Task<JsonNode> AwsAsync(string target, string body)
    {
        using var http = new LocalAccessKey(KeyFile).Client();
        using var request = new HttpRequestMessage(HttpMethod.Post, $"http://127.0.0.1:{Port}/")
        {
            Content = new StringContent(body, new MediaTypeHeaderValue("application/x-amz-json-1.1")),
        };
        request.Headers.Add("X-Amz-Target", target);
        using var answer = await http.SendAsync(request);
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }

    public string At(string relative) => _folder.At(relative);

    public void Write(string relative, string text) => _folder.Write(relative, text);

    /// <summary>A parameter of the local profile, as a person has it in the file.</summary>
    public string? Parameter(string name) => JsonNode.Parse(File.ReadAllText(At(Profile)))![name]?.ToString();

    public void Configure(params (string Name, string Value)[] parameters)
    {
        var profile = JsonNode.Parse(File.ReadAllText(At(Profile)))!;
        foreach (var (name, value) in parameters) profile[name] = value;
        Write(Profile, profile.ToJsonString());
    }

    /// <summary>Process id of the embedded AWS; null when none was started.</summary>
    public int? CloudPid => Path.Combine(LocalFolder, "pid") is var file && File.Exists(file)
        ? int.Parse(File.ReadLines(file).First(), CultureInfo.InvariantCulture)
        : null;

    /// <summary>Everything a person or git would call a change: not what runs leave behind.</summary>
    public string Fingerprint()
    {
        var own = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        string[] left = ["infra", ".nuke/temp/build", ".nuke/temp/run.lock", "artifacts/run.json"];
        return string.Join('\n', Directory.EnumerateFiles(Root, "*", own)
            .Select(file => Path.GetRelativePath(Root, file).Replace('\\', '/'))
            .Where(name => !left.Any(start => name.StartsWith(start, StringComparison.Ordinal))).Order(StringComparer.Ordinal)
            .Select(name => $"{name} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(At(name))))}"));
    }

    /// <summary>The profiles and the image's files, each with a hash of its content.</summary>
    public string Inputs() =>
        string.Join('\n', new[] { ".nuke", "images" }
            .SelectMany(folder => Directory.EnumerateFiles(At(folder), "*", SearchOption.AllDirectories))
            .Where(file => !file.StartsWith(At(".nuke/temp"), StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .Select(file => $"{Path.GetRelativePath(Root, file)} {Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(file)))}"));

    /// <summary>A file that others may be writing, its bytes as characters.</summary>
    public static string Read(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var reader = new StreamReader(stream, Encoding.Latin1);
        return reader.ReadToEnd();
    }

    /// <summary>On this copy's port and on simulated nodes, whatever else the machine has.</summary>
    public Task<ProcessResult> RunAsync(string target, params string[] arguments) =>
        RunWithAsync(null, [target, "--local-port", $"{Port}", "--local-runtime", "simulated", .. arguments]);

    /// <param name="marks">See <see cref="ProcessRun.RunAsync"/>.</param>
    public Task<ProcessResult> RunWithAsync(
        IReadOnlyDictionary<string, string?>? environment, IReadOnlyList<string> arguments,
        params (string Words, Func<int, Task> Then)[] marks) => ProcessRun.RunAsync(StartOf(environment, arguments), marks);

    public ProcessStartInfo StartOf(IReadOnlyDictionary<string, string?>? environment, IReadOnlyList<string> arguments)
    {
        var all = new Dictionary<string, string?>(
            environment ?? new Dictionary<string, string?>())
        { ["NUKE_ROOT"] = Root, ["NO_COLOR"] = "1" };
        // What the stages did in detail, unless a test asks how much a person gets to see.
        all.TryAdd("QUORUM_PROGRESS", "all");
        var program = Path.Combine(ProcessRun.Repository, "build", "bin", "Debug", "_build.dll");
        return ProcessRun.Start(ProcessRun.OnPath("dotnet")!, Root, [program, .. arguments], all);
    }

    public static int FreePort() => Quorum.Testing.TestPorts.FindFree();

    [GeneratedRegex("(?<name>\"(DeployAccount|InfraOptions)\": *)\"[^\"]*\"")]
    private static partial Regex OfATeam();

    public async ValueTask DisposeAsync()
    {
        try
        {
            if (CloudPid is { } pid && pid != Environment.ProcessId) await ProcessRun.KillAsync(pid);
        }
        catch (ArgumentException)
        {
            // The test has killed it.
        }

        _folder.Dispose();
    }
}
