using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Quorum.StandIns;

/// <summary>Writes a stand-in's classes from <c>schema.txt</c> and <c>type-names.txt</c>; ../README.md describes both.</summary>
[Generator(LanguageNames.CSharp)]
public sealed class StandInGenerator : IIncrementalGenerator
{
    public void Initialize(IncrementalGeneratorInitializationContext context) =>
        context.RegisterSourceOutput(context.AdditionalTextsProvider.Collect().Combine(context.CompilationProvider), (output, input) =>
        {
            var (files, compilation) = input;
            var sources = Read("schema.txt") is { } schema ? Write(Schema.Parse(schema)) : [];
            sources["Names"] = new TypeNamesWriter(Read("type-names.txt")!).Write(compilation.Assembly, sources.Values);
            foreach (var source in sources) output.AddSource($"{source.Key}.g.cs", SourceText.From(source.Value, Encoding.UTF8));

            string? Read(string name) =>
                files.FirstOrDefault(file => Path.GetFileName(file.Path) == name)?.GetText(output.CancellationToken)?.ToString();
        });

    private static Dictionary<string, string> Write(Schema schema) => schema.Has("service")
        ? new() { ["Client"] = new AwsClientWriter(schema).Write(), ["Model"] = new AwsModelWriter(schema).Write() }
        : new() { ["Resources"] = new PulumiAwsWriter(schema).Write() };
}
