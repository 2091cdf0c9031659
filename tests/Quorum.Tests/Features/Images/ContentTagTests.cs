using System.Formats.Tar;
using System.Text;
using CsCheck;
using Quorum.Features.Images.Content;
using Quorum.Foundation;

namespace Quorum.Tests.Features.Images;

public sealed class ContentTagTests
{
    private static readonly Dictionary<string, string> Arguments = new() { ["BASE_IMAGE"] = "b:1", ["ELASTICSEARCH_VERSION"] = "8.17.2" };

    private sealed record Made(string Path, string Text, bool Executable);

    private static readonly Gen<string> Segment = Gen.String[Gen.Char["abcxyz019-_ .äß"], 1, 12]
        .Select(text => "n" + text.Trim(' ', '.') + "n");

    private static readonly Gen<Made[]> Trees = Gen.Select(
        Segment, Segment, Gen.String[Gen.Char["ab\n\t#é"], 0, 40], Gen.Bool, Gen.Int[1, 2])
        .Select((a, b, text, executable, depth) => new Made(depth == 1 ? $"f{b}" : $"d{a}/f{b}", text, executable))
        .Array[0, 12]
        .Select(made => made.DistinctBy(file => file.Path).ToArray());

    private static string Archive(TempFolder folder) => new FileContent(BuildContext.Read(folder.Path).OpenTar).Digest;

    private static string Tag(TempFolder folder) => ContentTag.Compute(BuildContext.Read(folder.Path), Arguments, null, "linux/amd64");

    private static TempFolder Build(IEnumerable<Made> files) =>
        files.Aggregate(TempFolder.Context(), (folder, file) => folder.Write(file.Path, file.Text, file.Executable));

    /// <summary>Another order, other times, another umask and the line endings of a clone on Windows.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Compute_SameFilesOnAnotherMachine_SameTagAndArchive() =>
        Trees.Seeded().Sample(
            files =>
            {
                using var one = Build(files);
                using var two = Build(files.Reverse().Select(file => file with { Text = file.Text.Replace("\n", "\r\n") }));
                two.Write("Dockerfile", "ARG BASE_IMAGE\r\nFROM ${BASE_IMAGE}\r\nUSER 1000:0\r\n");
                foreach (var file in Directory.EnumerateFiles(two.Path, "*", SearchOption.AllDirectories))
                {
                    File.SetLastWriteTimeUtc(file, new DateTime(2001, 2, 3, 4, 5, 6, DateTimeKind.Utc));
                    if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, File.GetUnixFileMode(file) & (UnixFileMode)0b111_000_000);
                }

                Assert.Equal(Tag(one), Tag(two));
                Assert.Equal(Archive(one), Archive(two));
            },
            iter: 60);

    [Fact]
    public void Compute_OneThingChanged_AnotherTag() =>
        Gen.Select(Trees.Where(files => files.Length > 0), Gen.Int[0, 1000], Gen.Int[0, 2]).Seeded().Sample(
            (files, pick, kind) =>
            {
                var old = files[pick % files.Length];
                var changed = kind switch
                {
                    0 => old with { Text = old.Text + "x" },
                    1 => old with { Path = old.Path + "x" },
                    _ => OperatingSystem.IsWindows() ? old with { Text = "y" + old.Text } : old with { Executable = !old.Executable },
                };
                using var one = Build(files);
                using var two = Build(files.Except([old]).Append(changed));
                Assert.NotEqual(Tag(one), Tag(two));
            },
            iter: 60);

    [Theory]
    [InlineData("")]
    [InlineData("*")]
    public void Compute_EditedDockerfile_AnotherTagAlsoWhenItIsIgnored(string ignore)
    {
        using var folder = TempFolder.Context().Write(".dockerignore", ignore);
        var before = Tag(folder);
        File.AppendAllText(folder["Dockerfile"], "LABEL edited=yes\n");
        Assert.NotEqual(before, Tag(folder));
    }

    /// <summary>Another tag for the same input rolls every cluster. If that is meant, increase the scheme's number.</summary>
    [Fact]
    public void Compute_SameInputAsEver_SameTagAsEver()
    {
        ContextEntry[] entries = [new("a", ContextKind.File, true, "", "x"u8.ToArray()), new("b", ContextKind.Link, false, "a", [])];
        Assert.Equal(
            "quorum-3d83004ca31f0c08469fb71f0c8610991c9f628078e9545efb1ddb7d3871372e",
            ContentTag.Compute(new BuildContext("", "FROM a:1"u8.ToArray(), entries, []), Arguments, null, "linux/amd64"));
    }

    [Fact]
    public void Compute_OtherArgumentsBaseOrPlatform_EachAnotherTag()
    {
        using var folder = TempFolder.Context();
        var context = BuildContext.Read(folder.Path);
        string[] tags =
        [
            ContentTag.Compute(context, Arguments, null, "linux/amd64"),
            ContentTag.Compute(context, Arguments, null, "linux/arm64"),
            ContentTag.Compute(context, Arguments, null, "linux/amd64", packed: true),
            ContentTag.Compute(context, Arguments, "sha256:" + new string('a', 64), "linux/amd64"),
            ContentTag.Compute(context, new Dictionary<string, string>(Arguments) { ["BASE_IMAGE"] = "b:2" }, null, "linux/amd64"),
            ContentTag.Compute(context, new Dictionary<string, string>(Arguments) { ["X"] = "" }, null, "linux/amd64"),
        ];

        Assert.Distinct(tags);
        Assert.All(tags, tag => Assert.Matches("^quorum-[0-9a-f]{64}$", tag));
    }

    [Fact]
    public void Compute_WhatIsIgnoredDoesNotCount_AllElseDoes()
    {
        using var folder = TempFolder.Context().Write(".dockerignore", "notes\n").Write("notes/a", "1")
            .Write("binary", [0, (byte)'\r', (byte)'\n']);
        var tags = new List<string> { Tag(folder) };

        Assert.Equal(tags[0], Tag(folder.Write("notes/a", "2").Write("notes/b", "3")));
        tags.Add(Tag(folder.Write("binary", [0, (byte)'\n'])));
        Directory.CreateDirectory(folder["empty"]);
        tags.Add(Tag(folder));
        if (!OperatingSystem.IsWindows())
        {
            File.CreateSymbolicLink(folder["link"], "binary");
            Directory.CreateSymbolicLink(folder["loop"], ".");
            tags.Add(Tag(folder));
            File.Delete(folder["link"]);
            File.CreateSymbolicLink(folder["link"], "empty");
            tags.Add(Tag(folder));
        }

        Assert.Distinct(tags);
    }

    [Fact]
    public void OpenTar_EveryKind_ReadsBackWithNormalModesAndOwner()
    {
        using var folder = TempFolder.Context().Write(".dockerignore", "*\n!kept\n").Write("left", "l")
            .Write("kept/run", "#!/bin/sh\n", executable: true).Write("kept/plain", "p");
        if (!OperatingSystem.IsWindows()) File.CreateSymbolicLink(folder["kept/link"], "plain");
        if (!OperatingSystem.IsWindows()) Directory.CreateSymbolicLink(folder["kept/loop"], ".");

        var found = new Dictionary<string, TarEntry>();
        using var reader = new TarReader(BuildContext.Read(folder.Path).OpenTar());
        while (reader.GetNextEntry(copyData: true) is { } entry) found.Add(entry.Name, entry);

        string[] links = OperatingSystem.IsWindows() ? [] : ["kept/link", "kept/loop"];
        // The engine needs the first two, also when they are ignored.
        Assert.Equal(["Dockerfile", ".dockerignore", "kept/", .. links, "kept/plain", "kept/run"], found.Keys);
        Assert.Equal(
            (0b111_101_101, 0b111_101_101, 0b110_100_100),
            ((int)found["kept/"].Mode, (int)found["kept/run"].Mode, (int)found["kept/plain"].Mode));
        Assert.Equal("p", new StreamReader(found["kept/plain"].DataStream!).ReadToEnd());
        if (!OperatingSystem.IsWindows()) Assert.Equal("plain", found["kept/link"].LinkName);
        Assert.All(found.Values.Cast<GnuTarEntry>(), entry => Assert.Equal(
            (0, 0, 1980, 1980, 1980),
            (entry.Uid, entry.Gid, entry.ModificationTime.Year, entry.AccessTime.Year, entry.ChangeTime.Year)));
    }

    [Fact]
    public void Read_HugeFile_IsRefusedByNameBeforeItIsRead()
    {
        using var folder = TempFolder.Context();
        // A sparse file: it has the length but takes no space.
        using (var file = File.Create(folder["disk.img"])) file.SetLength(BuildContext.MaxBytes + 1);

        var error = Assert.Throws<StageException>(() => BuildContext.Read(folder.Path));

        Assert.Contains("disk.img", error.Message);
        Assert.Contains(".dockerignore", error.Remedy.ToString());
    }

    [Theory]
    [InlineData("notes", ".dockerignore Dockerfile", "")]
    [InlineData("notes\n!notes/kept", ".dockerignore Dockerfile notes/kept", "")]
    [InlineData("*\n!notes/kept", "notes/kept", "Dockerfile .dockerignore")]
    public void Read_IgnoredFolder_IsLeftOutButForWhatALineKeeps(string ignore, string entries, string control)
    {
        using var folder = TempFolder.Context().Write(".dockerignore", ignore).Write("notes/kept", "k").Write("notes/left", "l");
        var context = BuildContext.Read(folder.Path);
        Assert.Equal(entries, string.Join(' ', context.Entries.Select(entry => entry.Path)));
        Assert.Equal(control, string.Join(' ', context.ControlFiles.Select(entry => entry.Path)));
    }

    [Theory]
    [InlineData("a\r\nb", "a\nb")]
    [InlineData("a\r\nb\rc", "a\r\nb\rc")]
    public void Read_LineEndings_ChangeOnlyInWhatIsTextForGit(string written, string sent)
    {
        using var folder = new TempFolder().Write("Dockerfile", written);
        Assert.Equal(sent, Encoding.UTF8.GetString(BuildContext.Read(folder.Path).Dockerfile));
    }

    [Fact]
    public void Read_NoDockerfileOrABusyFile_IsToldWithItsName()
    {
        using var folder = new TempFolder();
        Assert.StartsWith("There is no ", Assert.Throws<StageException>(() => BuildContext.Read(folder.Path)).Message);
        folder.Write("Dockerfile", "FROM a:1");
        using var busy = new FileStream(folder["busy"], FileMode.Create, FileAccess.Write, FileShare.None);
        Assert.Contains(folder["busy"], Assert.Throws<StageException>(() => BuildContext.Read(folder.Path)).Message);
    }
}
