using System.Formats.Tar;
using System.Text;
using Quorum.Base.Input.Settings;
using Quorum.Features.Images;
using Quorum.Features.Images.Content;
using Quorum.Foundation;
using Quorum.Tests.Base.Clients.Docker;

namespace Quorum.Tests.Features.Images;

/// <summary>A copy of this repository's <c>images/elasticsearch</c> for a test to edit.</summary>
internal sealed class TeamFolder : IDisposable
{
    public const string Prefix = "images/elasticsearch/", Yml = "config/elasticsearch.yml";

    private readonly TempFolder _root = new();

    public TeamFolder()
    {
        foreach (var file in Directory.EnumerateFiles(Repository.ImageFolder, "*", SearchOption.AllDirectories))
            Write(Path.GetRelativePath(Repository.ImageFolder, file), File.ReadAllBytes(file));
        Settings = EngineFinderTests.Settings(_root.Path);
    }

    public QuorumSettings Settings { get; set; }

    public string this[string file] => _root[Prefix + file];

    public TeamFolder Write(string file, string text) => Write(file, Encoding.UTF8.GetBytes(text));

    public TeamFolder Write(string file, byte[] bytes)
    {
        _root.Write(Prefix + file, bytes);
        return this;
    }

    /// <summary>Appends steps to the Dockerfile.</summary>
    public TeamFolder AppendSteps(string steps) => Write("Dockerfile", File.ReadAllText(this["Dockerfile"]) + steps + "\n");

    /// <summary>Copies a test case from <c>tests/cases/plan-cases</c> into the temporary repository.</summary>
    public TeamFolder CopyCase(string name)
    {
        var folder = Path.Combine(Repository.Root, "tests", "cases", "plan-cases", name);
        foreach (var file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
        {
            var path = Path.GetRelativePath(folder, file);
            var text = File.ReadAllText(file);
            if (path == "add-to-Dockerfile") AppendSteps(text);
            else if (path == "add-to-elasticsearch.yml") File.AppendAllText(this[Yml], text);
            else _root.Write(path, text);
        }

        return this;
    }

    public TeamFolder Link(string file, string target)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "links need a privilege there");
        File.CreateSymbolicLink(this[file], target);
        return this;
    }

    public ImageSource Read() => PlannedImage.ReadSource(Settings);

    public string Refusal() => Assert.Throws<StageException>(Read).Message;

    public string Tag() => ContentTag.Compute(Read().Context, new Dictionary<string, string>(), null, "linux/amd64");

    /// <summary>Returns a file's content as the Docker engine receives it, or null if the file is not sent.</summary>
    public string? SentContent(string file)
    {
        using var archive = new TarReader(Read().Context.OpenTar());
        while (archive.GetNextEntry() is { } entry)
        {
            if (entry.Name != file) continue;
            using var bytes = new MemoryStream();
            entry.DataStream?.CopyTo(bytes);
            return Encoding.UTF8.GetString(bytes.ToArray());
        }

        return null;
    }

    public void Dispose() => _root.Dispose();
}
