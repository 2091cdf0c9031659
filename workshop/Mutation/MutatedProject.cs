using System.Diagnostics;
using System.Reflection;
using System.Text.Json;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Mutation;

/// <summary>One fault. Only the tests that run its member need to be asked.</summary>
/// <param name="Place">The type and its member, e.g. <c>Decider.Decide</c>.</param>
internal sealed record Mutant(int Id, int Member, string File, int Line, string Place, string Was, string Is)
{
    /// <summary>As it is written in lists, e.g. <c>`Decider.Decide`: `a &amp;&amp; b` → `a`</c>.</summary>
    public string Text { get; } = $"`{Place}`: `{OneLine(Was)}` → `{OneLine(Is)}`";

    private static string OneLine(string code) => string.Join(' ', code.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}

/// <summary>
/// A project compiled once with all its faults: each member holds its body once for every fault, behind a switch that a test run sets.
/// </summary>
internal sealed class MutatedProject(string project, Func<string, bool> isChosen)
{
    private const string Switch = "global::Mutants.State[0]";
    private readonly Dictionary<int, Mutant> _mutants = [];
    private readonly HashSet<int> _wrong = [];
    private int _members;

    public IReadOnlyList<Mutant> Mutants => [.. _mutants.Values.Where(mutant => !_wrong.Contains(mutant.Id))];

    /// <summary>Compiles until every fault left is valid C#.</summary>
    public void Compile(string output)
    {
        var given = Arguments();
        var options = given.CompilationOptions.WithGeneralDiagnosticOption(ReportDiagnostic.Default);
        var sources = given.SourceFiles.Select(file => Parse(File.ReadAllText(file.Path), file.Path)).ToList();
        var references = given.MetadataReferences.Select(each => MetadataReference.CreateFromFile(each.Reference));
        var original = CSharpCompilation.Create(given.CompilationName, sources, references, options);
        var generators = given.AnalyzerReferences.Select(each => new AnalyzerFileReference(each.FilePath, new Loader()))
            .SelectMany(each => each.GetGenerators(LanguageNames.CSharp));
        CSharpGeneratorDriver.Create(generators, parseOptions: given.ParseOptions)
            .RunGeneratorsAndUpdateCompilation(original, out var whole, out _);
        var generated = whole.SyntaxTrees.Except(sources).Append(Parse(
            "public static class Mutants { public static readonly int[] State = new int[100000]; }", "Mutants.cs"));
        while (true)
        {
            _members = 0;
            var id = 0;
            var trees = sources.Select(tree =>
                isChosen(tree.FilePath) ? Parse(WithFaults(tree, original.GetSemanticModel(tree), ref id), tree.FilePath) : tree);
            var compiled = original.RemoveAllSyntaxTrees().AddSyntaxTrees([.. trees, .. generated]);
            using var file = File.Create(output);
            var result = compiled.Emit(file, manifestResources: given.ManifestResources);
            if (result.Success) return;
            var errors = result.Diagnostics.Where(each => each.Severity == DiagnosticSeverity.Error).ToList();
            var found = _wrong.Count;
            foreach (var error in errors) _wrong.UnionWith(FaultAt(error.Location));
            if (_wrong.Count == found) throw new InvalidOperationException($"{project} does not compile: {errors[0]}");
        }
        SyntaxTree Parse(string text, string path) => CSharpSyntaxTree.ParseText(text, given.ParseOptions, path, System.Text.Encoding.UTF8);
    }

    /// <summary>What MSBuild would give the compiler.</summary>
    private CSharpCommandLineArguments Arguments()
    {
        using var build = Process.Start(new ProcessStartInfo("dotnet",
        [
            "msbuild", project, "-t:PrepareResources;Compile", "-p:BuildProjectReferences=false", "-p:ProvideCommandLineArgs=true",
            "-p:SkipCompilerExecution=true", "-p:NonExistentFile=none", "-getItem:CscCommandLineArgs",
        ]) { RedirectStandardOutput = true })!;
        var items = JsonDocument.Parse(build.StandardOutput.ReadToEnd()).RootElement.GetProperty("Items").GetProperty("CscCommandLineArgs");
        return CSharpCommandLineParser.Default.Parse(
            items.EnumerateArray().Select(item => item.GetProperty("Identity").GetString()!), Path.GetDirectoryName(project), null);
    }

    private string WithFaults(SyntaxTree tree, SemanticModel model, ref int id)
    {
        var text = tree.ToString();
        foreach (var (arrowOrBlock, body, isValue) in Bodies(tree.GetRoot()).Reverse())
        {
            var cases = new List<string>();
            // With a fault a body may reach its end without a value.
            var end = isValue && !body.DescendantNodes().OfType<YieldStatementSyntax>().Any() ? "throw null!;" : "break;";
            var member = ++_members;
            foreach (var (was, other) in Faults.In(body, each => model.GetTypeInfo(each).Type?.Name is "DateTimeOffset" or "TimeSpan"))
            {
                if (_wrong.Contains(++id)) continue;
                var line = tree.GetLineSpan(was.Span).StartLinePosition.Line + 1;
                _mutants[id] = new Mutant(id, member, tree.FilePath, line, PlaceOf(arrowOrBlock), was.ToString(), other);
                var start = was.SpanStart - body.SpanStart;
                cases.Add($"case {id}: {Block(body.ToString().Remove(start, was.Span.Length).Insert(start, other))} {end}\n");
            }
            if (cases.Count == 0) continue;
            var switched = $"{{ global::Mutants.State[{member}] = 1; "
                + $"switch ({Switch}) {{ {string.Concat(cases)} default: {Block(body.ToString())} break; }} }}";
            var isProperty = arrowOrBlock.Parent is PropertyDeclarationSyntax or IndexerDeclarationSyntax;
            var after = arrowOrBlock is ArrowExpressionClauseSyntax ? text.IndexOf(';', arrowOrBlock.Span.End) + 1 : arrowOrBlock.Span.End;
            text = text[..arrowOrBlock.SpanStart] + (isProperty ? $"{{ get {switched} }}" : switched) + text[after..];
            string Block(string code) =>
                body is BlockSyntax ? code : isValue && body is not ThrowExpressionSyntax ? $"{{ return {code}; }}" : $"{{ {code}; }}";
        }
        return text;
    }

    private static IEnumerable<(SyntaxNode Whole, SyntaxNode Body, bool IsValue)> Bodies(SyntaxNode root) =>
        from node in root.DescendantNodes()
        let isValue = node.Parent switch
        {
            MethodDeclarationSyntax method => !(method.ReturnType.ToString() is var type
                && (type == "void" || (method.Modifiers.Any(SyntaxKind.AsyncKeyword) && type is "Task" or "ValueTask"))),
            AccessorDeclarationSyntax accessor => accessor.Keyword.Text == "get",
            ConstructorDeclarationSyntax => false,
            OperatorDeclarationSyntax or PropertyDeclarationSyntax or IndexerDeclarationSyntax => true,
            // Tables of decisions are made once; what their lambdas decide is asked each time.
            LambdaExpressionSyntax lambda when lambda.Body == node && !lambda.Ancestors().Any(IsBody) => true,
            _ => (bool?)null,
        }
        where isValue is not null && (IsBody(node) || node.Parent is LambdaExpressionSyntax)
        select (node, node is ArrowExpressionClauseSyntax arrow ? arrow.Expression : node, isValue.Value);

    private static string PlaceOf(SyntaxNode body)
    {
        var member = body.AncestorsAndSelf().OfType<MemberDeclarationSyntax>().First();
        var name = member switch
        {
            MethodDeclarationSyntax method => method.Identifier.Text,
            PropertyDeclarationSyntax property => property.Identifier.Text,
            FieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier.Text,
            ConstructorDeclarationSyntax => "new",
            _ => "this",
        };
        return $"{member.Ancestors().OfType<TypeDeclarationSyntax>().First().Identifier.Text}.{name}";
    }

    private static bool IsBody(SyntaxNode node) => node is BlockSyntax or ArrowExpressionClauseSyntax or LambdaExpressionSyntax;

    private static IEnumerable<int> FaultAt(Location at) =>
        from section in at.SourceTree!.GetRoot().FindNode(at.SourceSpan).AncestorsAndSelf().OfType<SwitchSectionSyntax>()
        where section.Parent is SwitchStatementSyntax { Expression: var asked } && asked.ToString() == Switch
        from label in section.Labels.OfType<CaseSwitchLabelSyntax>()
        select int.Parse(label.Value.ToString(), null);

    private sealed class Loader : IAnalyzerAssemblyLoader
    {
        public void AddDependencyLocation(string fullPath) { }

        public Assembly LoadFromPath(string fullPath) => Assembly.LoadFrom(fullPath);
    }
}
