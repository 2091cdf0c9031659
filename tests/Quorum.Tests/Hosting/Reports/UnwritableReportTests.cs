using Quorum.Foundation;

namespace Quorum.Tests.Hosting.Reports;

public sealed class UnwritableReportTests
{
    /// <summary>The name fits the file system, but that of its temporary file does not. So a write fails as on a full disk.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void File_ThatCannotBeWritten_LeavesNoOlderCopy(bool isReport)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows limits the whole path, so the older copy could not exist");
        using var folder = new Quorum.Tests.Features.Images.TempFolder();
        var name = new string('r', 240);
        var path = Path.Combine(folder.Path, name);
        File.WriteAllText(path, "an earlier run");
        var warnings = new List<string>();
        var store = new ArtifactStore(folder.Path, new()) { Warn = isReport ? warnings.Add : null };

        var error = Record.Exception(() => store.WriteText(name, "this run"));

        Assert.Equal(isReport, error is null);
        Assert.Equal(isReport ? 1 : 0, warnings.Count);
        Assert.False(File.Exists(path));
    }
}
