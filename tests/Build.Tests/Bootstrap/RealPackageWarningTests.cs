namespace Build.Tests.Bootstrap;

/// <summary>
/// Warnings that only the real AWS packages raise must not fail a build, because developers who build with the stand-in packages never see
/// them.
/// </summary>
[Trait(Tier.Name, Tier.Scheduled)]
public sealed class RealPackageWarningTests
{
    private const string PackagePrefix = "AWSSDK.", OtherWarning = "OTHER1000";

    /// <summary>
    /// The diagnostic IDs of the AWS SDK analyzers. Each analyzer has five rules: too short, too long, pattern mismatch, too small and too
    /// large.
    /// </summary>
    private static readonly string[] AnalyzerIds =
    [
        .. from folder in Directory.GetDirectories(Path.Combine(ProcessRun.Repository, "workshop", "standins"), $"{PackagePrefix}*")
           from rule in Enumerable.Range(1000, 5)
           select $"{Path.GetFileName(folder)[PackagePrefix.Length..]}{rule}",
        "AWSSDK2000",
    ];

    [Theory]
    [InlineData("Directory.Build.props")]
    [InlineData("workshop/Template/files/Directory.Build.props")]
    public async Task Warnings_OfAwsAnalyzers_AreNoErrorsWhereOthersAre(string propsFile)
    {
        Assert.NotEmpty(AnalyzerIds);
        using var folder = new TemporaryFolder();
        File.Copy(Path.Combine(ProcessRun.Repository, propsFile), folder.At("Directory.Build.props"));
        folder.Write("Directory.Build.targets", "<Project />");
        folder.Write("Warned.csproj", """<Project Sdk="Microsoft.NET.Sdk" />""");
        folder.Write("Warned.cs", string.Join('\n', AnalyzerIds.Append(OtherWarning).Select(CodeThatRaises)));

        string[] arguments = ["build", "-p:TreatWarningsAsErrors=true", "-tl:off", "--disable-build-servers"];
        var run = await ProcessRun.RunAsync(ProcessRun.Start(ProcessRun.OnPath("dotnet")!, folder.Path, arguments, null));

        Assert.DoesNotContain(AnalyzerIds, id => run.Output.Contains($"error {id}:", StringComparison.Ordinal));
        Assert.All(AnalyzerIds, id => Assert.Contains($"warning {id}:", run.Output));
        Assert.Contains($"error {OtherWarning}:", run.Output);
    }

    /// <summary>
    /// Returns code that raises a warning with the given ID. The Obsolete attribute accepts any ID, so the test does not need the AWS
    /// packages.
    /// </summary>
    private static string CodeThatRaises(string id) =>
        $"""[Obsolete(DiagnosticId = "{id}")] class Old{id}; class Uses{id} : Old{id};""";
}
