using System.Text.Json;
using CsCheck;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Hosting.Input;

namespace Build.Tests.BadInput;

/// <summary>No input starts a run that the user did not request, and each error shows the invalid value and where it was set.</summary>
public sealed class InputPropertyTests
{
    private const ulong Seed = 20261225;
    private const int Cases = 2000;

    private static readonly Gen<string> Padding = Gen.OneOf("", "", "", " ", "\r\n", "\t", "\u00a0", "\u200b", "\ufeff");
    private static readonly Gen<string> Noise = Gen.String[Gen.Char["ab1-+,;=: \"\\{}[]/*\n\u00a0\u2014\u201c"], 0, 4];

    private static readonly Gen<string> Word = Gen.Frequency(
        (4, Gen.OneOf("Plan", "Status", "Destroy", "plan")),
        (3, Gen.OneOf("--dry-run", "--dry-run", "-DryRun", "\u2014dry-run", "--dry-run=1", "x\u00a0--dry-run")),
        (3, Gen.OneOf("--json", "--allow", "--since", "--infra-options", "--confirm", "--target")),
        (3, Gen.OneOf("1", "yes", "-5", "a=1", "es-a1", "")),
        (1, Noise));

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Read_AnIntentInAnySpellingOrderAndSource_IsThatIntent()
    {
        var spelling = Gen.Select(Gen.Int[0, 2], Padding, Padding, Gen.Int);
        var intents = Gen.Select(
            Gen.OneOf(TestInput.Build.Targets.ToArray()),
            Gen.OneOf(("1", true), ("Yes", true), ("on", true), ("true", true), ("0", false), ("OFF", false)),
            Gen.Int[10, 9999],
            Gen.OneOf("+", ",", ", ", " "),
            spelling.Array[4]);
        Assert.All(Generate(intents), intent =>
        {
            var (target, (word, isDryRun), size, separator, spellings) = intent;
            (string Name, string Text)[] values = [("DryRun", word), ("VolumeSize", $"{size}"), ("Allow", $"es-a1{separator}es-b1")];
            var valuesBySource = values.Zip(spellings, (value, how) =>
                (Source: how.Item1, Order: how.Item4, value.Name, Text: how.Item2 + value.Text + how.Item3)).ToLookup(each => each.Source);
            var arguments = valuesBySource[0]
                .Select(each => (each.Order, Words: $"--{InputProblem.Kebab(each.Name)} {each.Text.Trim(' ')}".Split(' ')))
                .Append((Order: spellings[3].Item4, Words: [target]));

            var input = TestInput.Read(
                [.. arguments.OrderBy(each => each.Order).SelectMany(each => each.Words)],
                string.Join('|', valuesBySource[1].Select(each => $"{each.Name.ToUpperInvariant()}={each.Text}")),
                JsonSerializer.Serialize(valuesBySource[2].ToDictionary(each => each.Name, each => each.Text)));

            Assert.Empty(input.Problems);
            Assert.Equal([target], input.Targets);
            Assert.Equal((isDryRun, $"{size}", "es-a1+es-b1"), (input.IsOn("DryRun"), input.Text("VolumeSize"), input.Text("Allow")));
        });
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Read_AnyArguments_RunTheRequestedTargetsOrAreRefusedByName()
    {
        var acceptedCount = 0;
        Assert.All(Generate(Word.Array[1, 5]), words =>
        {
            var input = TestInput.Read(words);
            Assert.All(input.Problems, problem =>
            {
                Assert.Equal(InputPlace.CommandLine, problem.Place);
                Assert.Contains(words, word => word.Contains(problem.Value, StringComparison.OrdinalIgnoreCase));
                Assert.DoesNotContain('\n', $"{problem}");
            });
            if (input.Problems.Count > 0) return;
            acceptedCount++;
            var namedTargets = TestInput.Build.Targets.Intersect(words, StringComparer.OrdinalIgnoreCase).ToHashSet();
            Assert.Subset(namedTargets, input.Targets.ToHashSet());
            Assert.Equal(namedTargets.Count == 0, input.Targets.Count == 0);
            Assert.Equal(words.Any(word => word.Contains("dry", StringComparison.OrdinalIgnoreCase)), input.IsOn("DryRun"));
        });
        Assert.InRange(acceptedCount, Cases / 10, Cases * 9 / 10);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public void Read_ADamagedFile_KeepsItsDryRunOrIsRefusedWithItsLine()
    {
        const string validJson = "{\n\"DryRun\": \"yes\",\n\"VolumeSize\": 300,\n\"InfraOptions\": { \"natGateways\": [\"one\"] }\n}";
        var damaged = Gen.Select(
            Gen.Int[0, validJson.Length - 2],
            Gen.Int[0, 2],
            Noise,
            (position, cutLength, insertion) => validJson.Remove(position, cutLength).Insert(position, insertion));
        Assert.All(Generate(damaged.Where(text => !text.Contains("//", StringComparison.Ordinal))), text =>
        {
            var input = TestInput.Read("", "", text);
            var problems = input.Problems.Count > 0 ? input.Problems : GivenSettings.AllProblems(input);
            Assert.True(problems.Count > 0 || input.IsOn("DryRun"));
            Assert.All(problems, problem =>
            {
                Assert.Equal(TestInput.FileName, problem.Place?.Name);
                Assert.InRange(problem.Place!.Line ?? 0, 1, text.Split('\n').Length);
            });
        });
    }

    [Fact]
    public void InfraOptions_AnyText_LoseNoLetterOrAreRefused()
    {
        var texts = Gen.OneOf<string>(Noise, Gen.OneOf("clientCidrs=", "kmsKey=", "own", ", ", ";"))
            .Array[1, 6].Select(all => string.Concat(all));
        var defaults = GivenSettings.Read(TestInput.Read(""));
        Assert.All(Generate(texts), text =>
        {
            var settings = defaults;
            var error = Record.Exception(() => settings = defaults.WithInfraOptions(InfraOptions.Merge([text])));
            var pairs = settings.Infra.ToKeys()
                .Except(defaults.Infra.ToKeys())
                .OrderBy(pair => text.IndexOf(pair.Key, StringComparison.Ordinal));
            if (error is null) Assert.Equal(text.Where(char.IsLetterOrDigit), string.Concat(pairs).Where(char.IsLetterOrDigit));
            else Assert.IsType<InputException>(error);
        });
    }

    // CsCheck's Sample method applies a fixed seed only to its first case, so the cases are generated here.
    private static List<T> Generate<T>(Gen<T> generator)
    {
        var random = new PCG(1, Seed);
        return [.. Enumerable.Range(0, Cases).Select(index => generator.Generate(random, null, out _))];
    }
}
