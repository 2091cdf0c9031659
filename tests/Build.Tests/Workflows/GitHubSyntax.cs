using System.Diagnostics;
using System.Text.Json.Nodes;

namespace Build.Tests.Workflows;

/// <summary>GitHub's own workflow parser and expression evaluator, as it publishes them on npm, in a node process.</summary>
internal sealed class GitHubSyntax : IDisposable
{
    private static readonly string[] Packages = ["@actions/workflow-parser@0.3.62", "@actions/expressions@0.3.62"];

    // A line for each question, a line for each answer. The packages import JSON as bundlers allow it; node wants to be told.
    private const string Script = """
        import { registerHooks } from 'node:module';
        import { createInterface } from 'node:readline';
        import { readFileSync } from 'node:fs';
        registerHooks({ load: (url, context, next) => url.endsWith('.json')
          ? { format: 'module', shortCircuit: true, source: 'export default ' + readFileSync(new URL(url), 'utf8') }
          : next(url, context) });
        const { parseWorkflow, convertWorkflowTemplate, NoOperationTraceWriter } = await import('@actions/workflow-parser');
        const { parseAction, convertActionTemplate } = await import('@actions/workflow-parser/actions/index');
        const { Lexer, Parser, Evaluator, data } = await import('@actions/expressions');
        const file = name => ({ name, content: readFileSync(name, 'utf8') });
        async function read({ file: name, quorum }) {
          const action = name.endsWith('/action.yml');
          const { context, value } = (action ? parseAction : parseWorkflow)(file(name), new NoOperationTraceWriter());
          const errors = () => context.errors.getErrors().map(error => error.message);
          if (action) return { steps: convertActionTemplate(context, value).runs?.steps, errors: errors(), text: value };
          const called = {
            getFileContent: async ({ owner, path }) => file(owner ? `${quorum}/${path}` : name.replace(/\.github.*/, path)) };
          const { jobs } = await convertWorkflowTemplate(context, value, called, { fetchReusableWorkflowDepth: 1 });
          return { errors: errors(), text: value, jobs };
        }
        function evaluate({ expression, context, status }) {
          const functions = ['success', 'failure', 'cancelled', 'always'].map(name =>
            ({ name, minArgs: 0, maxArgs: 0, call: () => new data.BooleanData(name === 'always' || name === status) }));
          const tree = new Parser(new Lexer(expression).lex().tokens, Object.keys(context), functions).parse();
          const known = JSON.parse(JSON.stringify(context), data.reviver);
          return { value: JSON.parse(JSON.stringify(new Evaluator(tree, known, new Map(functions.map(each => [each.name, each]))).evaluate(), data.replacer)) };
        }
        for await (const line of createInterface({ input: process.stdin })) {
          const asked = JSON.parse(line);
          try { console.log(JSON.stringify(asked.file ? await read(asked) : evaluate(asked))); }
          catch (error) { console.log(JSON.stringify({ errors: [error.message] })); }
        }
        """;

    private const int Sequence = 1, Mapping = 2, Expression = 3;
    private readonly Process _node;

    private GitHubSyntax(Process node) => _node = node;

    public static async Task<GitHubSyntax> StartAsync()
    {
        var folder = await InstalledAsync();
        return new(Process.Start(ProcessRun.Start(ProcessRun.OnPath("node")!, folder, ["--input-type=module", "-e", Script], null))!);
    }

    /// <summary>
    /// The file as written (<c>text</c>), and its jobs, or an action's steps, with what GitHub adds: conditions with their status function,
    /// ids of steps.
    /// </summary>
    public JsonNode Read(string file)
    {
        Assert.Empty(Errors(file));
        return Parse(file);
    }

    public IEnumerable<string> Errors(string file) =>
        Parse(file)["errors"]!.AsArray().Select(error => $"{Path.GetFileName(file)}: {error}");

    /// <summary>A part of a workflow with its expressions evaluated.</summary>
    /// <param name="status">
    /// <c>success</c>, <c>failure</c>, <c>cancelled</c>, or <c>skipped</c>, for which no status function is true but always().
    /// </param>
    public JsonNode? Value(JsonNode? part, JsonObject context, string status = "success")
    {
        if (part is not JsonObject token) return part?.DeepClone();
        switch ((int)token["type"]!)
        {
            case Sequence:
                return new JsonArray([.. token["seq"]!.AsArray().Select(item => Value(item, context, status))]);
            case Mapping:
                return new JsonObject(Entries(token).Select(entry => KeyValuePair.Create(entry.Key, Value(entry.Value, context, status))));
            case Expression:
                var answer = Ask(new() { ["expression"] = (string)token["expr"]!, ["context"] = context.DeepClone(), ["status"] = status });
                Assert.True(answer["errors"] is null, $"{token["expr"]}: {answer["errors"]}");
                return answer["value"]?.DeepClone();
            default:
                throw new InvalidOperationException($"no such token: {token}");
        }
    }

    public static IEnumerable<(string Key, JsonNode? Value)> Entries(JsonNode? mapping) =>
        mapping?["map"]?.AsArray().Select(pair => ((string)pair!["Key"]!, pair["Value"])) ?? [];

    public static JsonNode? Get(JsonNode? mapping, string key) => Entries(mapping).FirstOrDefault(entry => entry.Key == key).Value;

    private JsonObject Parse(string file) => Ask(new() { ["file"] = file, ["quorum"] = ProcessRun.Repository });

    // Tests that run at the same time share the process.
    private JsonObject Ask(JsonObject question)
    {
        lock (_node)
        {
            _node.StandardInput.WriteLine(question.ToJsonString());
            _node.StandardInput.Flush();
            var answer = _node.StandardOutput.ReadLine();
            Assert.True(answer is not null, answer is null ? _node.StandardError.ReadToEnd() : "");
            return JsonNode.Parse(answer!)!.AsObject();
        }
    }

    /// <returns>The folder above <c>node_modules</c>. Where the packages cannot be had, the test is skipped by name.</returns>
    private static async Task<string> InstalledAsync()
    {
        var npm = ProcessRun.OnPath("npm");
        Assert.SkipWhen(npm is null || ProcessRun.OnPath("node") is null, "GitHub's workflow parser: node and npm are not on PATH.");
        var folder = Path.Combine(ProcessRun.Repository, ".nuke", "temp", "npm");
        if (Directory.Exists(Path.Combine(folder, "node_modules", "@actions"))) return folder;
        Directory.CreateDirectory(folder);
        string[] install = ["install", "--no-save", "--ignore-scripts", "--no-audit", "--no-fund", "--prefix", folder, .. Packages];
        var run = await ProcessRun.RunAsync(ProcessRun.Start(npm!, folder, install, Registry()));
        Assert.SkipWhen(run.ExitCode != 0, $"npm cannot install GitHub's workflow parser: {run.Error.Trim()}");
        return folder;
    }

    private static Dictionary<string, string?> Registry() => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(
            x => x.StartsWith(
                "npm_config_",
                StringComparison.OrdinalIgnoreCase) || x.EndsWith(
                    "_proxy", StringComparison.OrdinalIgnoreCase) || x == "NODE_EXTRA_CA_CERTS")
        .ToDictionary(x => x, Environment.GetEnvironmentVariable);

    public void Dispose()
    {
        _node.StandardInput.Close();
        _node.WaitForExit();
        _node.Dispose();
    }
}
