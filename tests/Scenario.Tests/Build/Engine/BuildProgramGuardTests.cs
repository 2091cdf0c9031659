using System.Reflection;
using Quorum.Build.Engine;
using Quorum.Foundation;
using Serilog;
using Serilog.Core;
using Serilog.Events;

namespace Quorum.Scenarios.Build.Engine;

/// <summary>These tests replace the console and the logger, so they belong to the project that runs one test at a time.</summary>
public sealed class BuildProgramGuardTests : IDisposable
{
    private const string Secret = "correct-horse-battery";

    private readonly TextWriter _output = Console.Out;
    private readonly ILogger _logger = Log.Logger;

    [Fact]
    public void Output_OfTextAndOfData_HidesSecrets()
    {
        using var output = new StringWriter();
        Redaction.Shared.Add(Secret);
        DataOutput.Install(output);

        Console.Write($"text {Secret}\n");
        DataOutput.ReserveFor(TestInput.Read("Status --json"));
        DataOutput.Writer.Write($$"""{"token":"quick","data":"{{Secret}}"}""");

        Assert.Equal(["text [redacted]", """{"token":"quick","data":"[redacted]"}"""], output.ToString().Split('\n'));
    }

    [Fact]
    public async Task Program_ThatPrintsASecretOfItsEnvironment_HidesIt()
    {
        await using var copy = new RepositoryCopy();
        var variables = new Dictionary<string, string?> { ["SHOP_TOKEN"] = "RestoreData" };

        var run = await copy.RunWithAsync(variables, ["RestoreData", "--help"]);

        Assert.Contains(Redaction.Mark, run.Output);
        Assert.DoesNotContain("RestoreData", run.Output);
    }

    [Fact]
    public void Logger_ThatNukeReplaced_IsRedactedAgainButOnlyOnce()
    {
        var redaction = new Redaction();
        redaction.Add(Secret);
        RedactedLog.Install(redaction);
        var sink = new Sink();
        using var replacement = new LoggerConfiguration().WriteTo.Sink(sink).CreateLogger();
        Log.Logger = replacement;

        RedactedLog.Install(redaction);
        var installed = Log.Logger;
        RedactedLog.Install(redaction);
        Log.Warning("{Text:l} ({Priority})", Secret, 1);

        Assert.Same(installed, Log.Logger);
        Assert.Equal("[redacted] (1)", Assert.Single(sink.Lines));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("PushToEcr Deploy", true)]
    [InlineData("BuildImage PushToEcr", false)]
    public void Image_BuiltForADeployment_LeadsToTheCluster(string line, bool expected) =>
        Assert.Equal(expected, new TargetCommands(TestInput.Read(line)).BuildImage.IsPartOfDeployment);

    [Fact]
    public void Rollback_WithAConfirmation_GetsItAndNoOtherConsent()
    {
        var command = new TargetCommands(TestInput.Read("Rollback --confirm prod")).Rollback;

        Assert.Equal("prod", command.Confirm);
        Assert.False(command.EcsAlone);
    }

    public void Dispose()
    {
        Console.SetOut(_output);
        Log.Logger = _logger;
        Redaction.Shared.Forget();
        foreach (var writer in typeof(DataOutput).GetFields(BindingFlags.NonPublic | BindingFlags.Static)) writer.SetValue(null, null);
    }

    private sealed class Sink : ILogEventSink
    {
        public List<string> Lines { get; } = [];

        public void Emit(LogEvent logEvent) => Lines.Add(logEvent.RenderMessage());
    }
}
