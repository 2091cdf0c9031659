using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Tests.Host;

public sealed class HostTests
{
    [Fact]
    public async Task Health_AfterStart_NamesFolderAndProcess()
    {
        await using var cloud = await TestCloud.StartAsync();
        var health = (await cloud.Http.GetFromJsonAsync<JsonObject>("/_quorum/health"))!;
        Assert.Equal(
            ("ok", Environment.ProcessId, cloud.Folder, "simulated"),
            ((string?)health["status"], (int?)health["pid"], (string?)health["folder"], (string?)health["runtime"]));
        Assert.Equal($"{Environment.ProcessId}", File.ReadLines(Path.Combine(cloud.Folder, "pid")).First());
    }

    [Fact]
    public async Task Start_PortOrFolderTaken_SaysSoWithItsOwnExitCode()
    {
        await using var cloud = await TestCloud.StartAsync();
        var port = await Assert.ThrowsAsync<HostStartException>(() => TestCloud.StartAsync(port: cloud.Host.Address.Port));
        Assert.Equal(ExitCodes.PortTaken, port.ExitCode);
        Assert.Contains($"{cloud.Host.Address.Port}", port.Message);
        var folder = await Assert.ThrowsAsync<HostStartException>(() => TestCloud.StartAsync(folder: cloud.Folder));
        Assert.Equal(ExitCodes.FolderUnusable, folder.ExitCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_FolderNewOrOpenToOthers_IsClosedToOtherUsers(bool found)
    {
        if (OperatingSystem.IsWindows()) return;
        const UnixFileMode owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        var parent = Directory.CreateTempSubdirectory("quorum-cloud-");
        var folder = Path.Combine(parent.FullName, "local");
        if (found) Directory.CreateDirectory(folder, owner | UnixFileMode.GroupRead | UnixFileMode.OtherRead | UnixFileMode.OtherExecute);
        await using (await TestCloud.StartAsync(folder: folder)) Assert.Equal(owner, File.GetUnixFileMode(folder));
        parent.Delete(recursive: true);
    }

    [Fact]
    public async Task State_WhenAnswered_IsOnDisk()
    {
        await using var cloud = await TestCloud.StartAsync(WithNotes);
        await SendAsync(cloud, "Test.Write", """{"text":"durable"}""");
        Assert.Contains("durable", cloud.Read("state/journal"));
        await cloud.RestartAsync();
        Assert.Equal("durable", (string?)(await SendAsync(cloud, "Test.Read", "{}"))["text"]);
    }

    [Fact]
    public async Task Operation_Unknown_IsRefusedByNameInBothProtocols()
    {
        await using var cloud = await TestCloud.StartAsync(WithNotes);
        var answer = await SendAsync(cloud, "Test.Vanish", "{}", 400);
        Assert.Equal("UnknownOperationException", (string?)answer["__type"]);
        Assert.Contains("Vanish", (string?)answer["message"]);

        using var form = new FormUrlEncodedContent([new("Action", "Vanish"), new("Version", "2011-06-15")]);
        using var response = await cloud.Http.PostAsync("/", form);
        Assert.Equal(HttpStatusCode.BadRequest, response.StatusCode);
        var error = XElement.Parse(await response.Content.ReadAsStringAsync()).Element("Error")!;
        Assert.Equal("InvalidAction", error.Element("Code")!.Value);
        Assert.Contains("Vanish", error.Element("Message")!.Value);
    }

    [Fact]
    public async Task Call_OfAnotherRegion_IsRefusedOnceTheWorldHasOne()
    {
        await using var cloud = await TestCloud.StartAsync(WithNotes);
        await SendAsync(cloud, "Test.Write", """{"text":"x"}""");
        await cloud.RestartAsync();
        using var elsewhere = cloud.Signed("us-east-1");
        var (status, answer) = await TestCloud.CallAsync(elsewhere, "Test.Read", "{}");
        Assert.Equal(400, status);
        Assert.Contains("eu-west-1", (string?)answer["message"]);
    }

    [Fact]
    public async Task Shutdown_Asked_EndsAndForgetDeletesTheState()
    {
        await using var cloud = await TestCloud.StartAsync(WithNotes);
        await SendAsync(cloud, "Test.Write", """{"text":"x"}""");
        (await cloud.Http.PostAsync("/_quorum/shutdown?forget=true", null)).EnsureSuccessStatusCode();
        await cloud.Host.Ended;
        await cloud.Host.DisposeAsync();
        Assert.False(Directory.Exists(Path.Combine(cloud.Folder, "state")));
        Assert.False(File.Exists(Path.Combine(cloud.Folder, "pid")));
    }

    [Fact]
    public async Task Shutdown_WhenAPartFails_LogsItAndGoesOn()
    {
        await using var cloud = await TestCloud.StartAsync((_, world, _) => world.Set(new FailingPart()));

        await cloud.Host.DisposeAsync();

        Assert.Matches("(?s)FailingPart failed to shut down: .*stuck.*ended", File.ReadAllText(Path.Combine(cloud.Folder, "log.txt")));
    }

    [Fact]
    public void Options_SeveralProblems_AllAreNamed()
    {
        var problems = new List<string>();
        Assert.Null(HostOptions.Parse(["serve", "--port", "99999", "--runtime", "magic", "--what", "x"], problems));
        Assert.Equal(4, problems.Count);
    }

    private sealed class FailingPart : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => throw new IOException("stuck");
    }

    /// <summary>A tiny service: one text, written and read.</summary>
    private static void WithNotes(Microsoft.AspNetCore.Builder.WebApplication app, World world, AwsOperations operations)
    {
        var notes = new Notes();
        world.State.Add(notes);
        operations.Add("Test", "Write", r =>
        {
            notes.Text = r.Required("text");
            r.World.State.Changed("notes");
            return null;
        });
        operations.Add("Test", "Read", _ => new { text = notes.Text });
    }

    private static async Task<JsonObject> SendAsync(TestCloud cloud, string target, string body, int expected = 200)
    {
        var (status, answer) = await TestCloud.CallAsync(cloud.Http, target, body);
        Assert.Equal(expected, status);
        return answer;
    }

    private sealed class Notes : IStatePart
    {
        public string Text { get; set; } = "";

        public string Name => "notes";

        public void Write(Utf8JsonWriter writer) => writer.WriteStringValue(Text);

        public void Read(JsonElement json) => Text = json.GetString()!;
    }
}
