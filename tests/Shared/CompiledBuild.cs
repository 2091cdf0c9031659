using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Quorum.Testing;

/// <summary>
/// A build with custom code in <c>build/</c> or <c>infra/</c>, in a copy of the repository. It uses symbolic links to the assemblies of
/// Quorum's own build, so it needs no packages and runs on the same version of Nuke.
/// </summary>
internal sealed class CompiledBuild
{
    private const string Output = "build/bin/Debug", Project = "build/_build.csproj";

    private static readonly string[] ImplicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading", "System.Threading.Tasks",
    ];

    /// <summary>The assemblies that a team can compile against. Quorum's other assemblies are not part of its public API.</summary>
    private static readonly string[] PublicAssemblies =
        ["Quorum.Build.dll", "Quorum.Infra.dll", "Nuke.*.dll", "Pulumi*.dll", "Serilog.dll"];

    /// <summary>A program that <c>dotnet run</c> starts from a single file may begin with lines such as <c>#:property</c>.</summary>
    private static readonly CSharpParseOptions AllowingFileDirectives =
        CSharpParseOptions.Default.WithFeatures([new("FileBasedProgram", "true")]);

    private readonly RepositoryCopy _copy;

    public CompiledBuild(RepositoryCopy copy)
    {
        _copy = copy;

        // Nuke writes its schema only if it finds a project file in one of the program's parent folders.
        copy.Write(Project, File.ReadAllText(Path.Combine(ProcessRun.Repository, Project)));
        if (OperatingSystem.IsWindows())
        {
            // Symbolic links need a privilege there.
            Lab.CopyFolder(Path.Combine(ProcessRun.Repository, Output), copy.At(Output));
            return;
        }

        Directory.CreateDirectory(copy.At(Output));
        foreach (var entry in Directory.EnumerateFileSystemEntries(Path.Combine(ProcessRun.Repository, Output)))
            File.CreateSymbolicLink(copy.At($"{Output}/{Path.GetFileName(entry)}"), entry);
    }

    private IEnumerable<string> ProjectUsings =>
        XDocument.Load(_copy.At(Project)).Descendants("Using").SelectMany(item => item.Attribute("Include")!.Value.Split(';'));

    /// <summary>Returns the compiler's errors for a program that may use nothing but .NET itself.</summary>
    public static IEnumerable<Diagnostic> ErrorsOfSingleFile(string code) =>
        CreateCompilation("program", OutputKind.ConsoleApplication, [code], packages: []).GetDiagnostics().Where(IsError);

    /// <summary>Compiles the text of a <c>build/Build.cs</c>. Call it before the first run.</summary>
    /// <param name="references">Assemblies to reference in addition to those that a team can use.</param>
    public void CompileBuild(string code, params string[] references) =>
        Compile("_build", OutputKind.ConsoleApplication, [code, GlobalUsings(ProjectUsings)], [.. PublicAssemblies, .. references]);

    /// <summary>Compiles the repository's own <c>build/Build.cs</c> together with more files of that folder.</summary>
    public void CompileBuildWith(params string[] files)
    {
        var build = File.ReadAllText(Path.Combine(ProcessRun.Repository, "build", "Build.cs"));
        Compile("_build", OutputKind.ConsoleApplication, [build, .. files, GlobalUsings(ProjectUsings)], PublicAssemblies);
    }

    /// <summary>Compiles the text of an <c>infra/Program.cs</c>.</summary>
    public void CompileInfra(string code) => Compile("Infra", OutputKind.ConsoleApplication, [code], PublicAssemblies);

    /// <summary>Compiles code that needs Quorum's internal types, by replacing an assembly that has access to them.</summary>
    public void CompileInPlaceOf(string assembly, params string[] sources)
    {
        string[] references = [.. PublicAssemblies, "Quorum.Foundation.dll", "Quorum.Rollout.dll", "Quorum.Stages.dll"];
        Compile(assembly, OutputKind.DynamicallyLinkedLibrary, sources, references);
    }

    /// <summary>Runs the build, asserts that it succeeds, and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        var run = await TryRunAsync(arguments);

        Assert.True(run.ExitCode == 0, run.All);
        return run.All;
    }

    public Task<ProcessResult> TryRunAsync(params string[] arguments) => TryRunAsync(variables: null, arguments);

    public Task<ProcessResult> TryRunAsync(IReadOnlyDictionary<string, string?>? variables, params string[] arguments)
    {
        var start = _copy.StartOf(variables, arguments);
        start.ArgumentList[0] = _copy.At($"{Output}/_build.dll");
        return ProcessRun.RunAsync(start);
    }

    private static string GlobalUsings(IEnumerable<string> names) => string.Concat(names.Select(name => $"global using {name};"));

    private static CSharpCompilation CreateCompilation(string assembly, OutputKind kind, string[] sources, IEnumerable<string> packages)
    {
        var runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        var framework = Directory.GetFiles(runtime, "System*.dll")
            .Where(file => !file.EndsWith(".Native.dll", StringComparison.Ordinal))
            .Append(Path.Combine(runtime, "netstandard.dll"));
        return CSharpCompilation.Create(
            assembly,
            sources.Append(GlobalUsings(ImplicitUsings)).Select(code => CSharpSyntaxTree.ParseText(code, AllowingFileDirectives)),
            framework.Concat(packages).Select(file => MetadataReference.CreateFromFile(file)),
            new CSharpCompilationOptions(kind, nullableContextOptions: NullableContextOptions.Enable));
    }

    private static bool IsError(Diagnostic diagnostic) => diagnostic.Severity == DiagnosticSeverity.Error;

    private void Compile(string assembly, OutputKind kind, string[] sources, string[] references)
    {
        var packages = references.SelectMany(pattern => Directory.GetFiles(_copy.At(Output), pattern));
        var compilation = CreateCompilation(assembly, kind, sources, packages);

        // Delete the symbolic link first, because writing through it would overwrite Quorum's own build.
        var target = _copy.At($"{Output}/{assembly}.dll");
        File.Delete(target);
        var result = compilation.Emit(target);

        Assert.Empty(result.Diagnostics.Where(IsError));
    }
}
