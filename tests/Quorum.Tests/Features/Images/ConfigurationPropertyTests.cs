using System.Text;
using CsCheck;
using Quorum.Base.Input.Text;
using Quorum.Features.Images.Config;
using Quorum.Foundation;
using static Quorum.Tests.Features.Images.TeamFolder;

namespace Quorum.Tests.Features.Images;

public sealed class ConfigurationPropertyTests : IDisposable
{
    private static readonly Gen<string> RandomText = Gen.OneOf(
            "a", "b.c", "1", ":", ": ", " ", "\n", "\n  ", "\nk: ", "- ", "-", "[", "]", "{", "}", ",", "#", "\"", "'", "\\", "|", ">", "?",
            "&x ", "*x", "!", "%", "---", "...", "~", "${A}", "\t", "\r", "\u00A0", "\uFEFF", "é", "-Xmx", "g")
        .Array[0, 8].Select(parts => string.Concat(parts));

    private readonly TeamFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void HarmfulSetting_HoweverItIsWritten_IsRefusedWithItsValueAndLine() => ForSeeds(
        150,
        Gen.Select(
            Gen.OneOf(
                ("node.roles", "data_hot"), ("cluster.initial_master_nodes", "es-a1"), ("discovery.type", "single-node"),
                ("discovery.zen.ping.unicast.hosts", "old"), ("transport.publish_host", "127.0.0.1")),
            Gen.Bool.Array[4],
            Gen.OneOf(" @", " '@'", " [ \"@\" ] # ours", "\n          - @", " >-\n          @"),
            Gen.OneOf("", "\uFEFF", "---\n", "# ours\n\nlogger.a: info\n"),
            Gen.OneOf("\n", "\r\n", "\r")),
        sample =>
        {
            var ((name, value), nested, valueTemplate, head, lineEnd) = sample;
            var key = head + string.Concat(name.Split('.').Select((part, index) =>
                (index == 0 ? "" : nested[index - 1] ? ":\n" + new string(' ', 2 * index) : ".") + part));

            var refusal = _folder.Write(Yml, $"{key}:{valueTemplate.Replace("@", value)}\nlogger.b: info".Replace("\n", lineEnd)).Refusal();

            Assert.Matches($"^{Prefix}{Yml} line {key.Split('\n').Length}: {name}: .*{value}.* → delete it", refusal);
        });

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void SettingsFile_AnyText_IsRefusedWithALineOrWrittenWithTheSameSettings()
    {
        var settingsWritten = 0;
        ForSeeds(5000, Gen.Select(Gen.OneOf("a: @", "a:\n- @", "a: [@]", "a: {b: @}", "a: '@'", "@"), RandomText), sample =>
        {
            var (file, settings, findings) = Read(sample.Item1.Replace("@", sample.Item2));
            if (IsRefused(findings.ThrowIfErrors)) return;
            var (_, rereadSettings, rereadFindings) = Read(SettingsFile.Write(file, settings));

            rereadFindings.ThrowIfErrors();
            Assert.Equal(
                settings.Select(each => each.Values.Prepend(each.Name)),
                rereadSettings.Select(each => each.Values.Prepend(each.Name)));
            Assert.Distinct(rereadSettings.Select(each => each.Line));
            settingsWritten += settings.Count;
        });
        Assert.InRange(settingsWritten, 1000, 5000);
    }

    [Theory]
    [InlineData(Yml, "node.attr.a: ")]
    [InlineData("config/jvm.options", "-Xms")]
    [InlineData("plugins.txt", "")]
    [InlineData("Dockerfile", "FROM a:1\nCOPY ")]
    [InlineData("Dockerfile", "ARG A=1\nFROM ")]
    [InlineData("Dockerfile", "FROM a:1\nCOPY config ")]
    [InlineData("Dockerfile", "FROM a:1\nENV ")]
    [InlineData("Dockerfile", "FROM a:1\nENTRYPOINT ")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void File_AnyText_IsTakenOrRefusedWithItsLine(string file, string head)
    {
        var outcomes = new HashSet<bool>();
        ForSeeds(200, RandomText, text => outcomes.Add(IsRefused(() => _folder.Write(file, head + text).Read())));
        Assert.Contains(true, outcomes);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Heap_AnySize_IsRefusedExactlyWhenItDoesNotFit() => ForSeeds(
        100,
        Gen.Select(Gen.Long[1, 56], Gen.OneOf(("", 20), ("k", 10), ("M", 0))),
        sample =>
        {
            var (mebibytes, (unit, shift)) = (sample.Item1 * 256, sample.Item2);
            _folder.Write("config/jvm.options", $"-Xms{mebibytes}m\n-Xmx{mebibytes << shift}{unit}");

            Assert.Equal(mebibytes > 7168 * 3 / 4, IsRefused(() => _folder.Read()));
        });

    private static (TextFile, IReadOnlyList<Setting>, Findings) Read(string text)
    {
        var findings = new Findings();
        var file = TextFile.Read(Yml, new MemoryStream(Encoding.UTF8.GetBytes(text)), findings)!;
        return (file, SettingsFile.Read(file, findings), findings);
    }

    private static bool IsRefused(Action read)
    {
        if (Record.Exception(read) is not { } error) return false;
        Assert.True(error is StageException, $"{error}");
        Assert.Matches($@"^{Prefix}\S+ line [1-9]\d*: .+ → .", error.Message);
        return true;
    }

    // CsCheck's Sample applies its seed only to the first case. This loop makes every case reproducible.
    internal static void ForSeeds<T>(int count, Gen<T> cases, Action<T> check)
    {
        var random = new PCG(1, 2026);
        for (var index = 0; index < count; index++)
        {
            var sample = cases.Generate(random, null, out _);
            if (Record.Exception(() => check(sample)) is { } error) Assert.Fail($"case {index}, {Check.Print(sample)}: {error}");
        }
    }
}
