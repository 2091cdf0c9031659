using System.Text.Json.Nodes;
using Build.Tests.Aws;

namespace Build.Tests.Workflows;

/// <param name="Name">With the caller's in front: <c>staging / deploy</c>.</param>
/// <param name="Result">success, failure, cancelled or skipped.</param>
internal sealed record PlayedJob(string Name, string Result, string Runner, IReadOnlyList<PlayedStep> Steps, string Summary = "")
{
    /// <summary>A plain push leaves no environment out, ends in time, and does not wait for macOS and Windows.</summary>
    public bool IsOfAPlainPush =>
        Name is not ("go-on" or "renew-production" or "test / desks") && !Name.EndsWith(" / left-out", StringComparison.Ordinal);

    public void AssertEndedWell() =>
        Assert.True(Result == (IsOfAPlainPush ? "success" : "skipped"), $"{Name}: {Result}\n{string.Join('\n', Steps)}");
}

/// <param name="What">The action without its version, or the command.</param>
/// <param name="With">An action's inputs.</param>
internal sealed record PlayedStep(string What, string Outcome, JsonObject With, string Said);

/// <summary>
/// A repository on GitHub: it plays a workflow as GitHub does, on one machine. Each job has a fresh clone, a fresh home and GitHub's
/// variables only. Commands are really run; <c>build.sh</c>, <c>gh</c> and the actions have doubles, and an action refuses inputs that it
/// does not have.
/// </summary>
internal sealed class PlayedRepository : IDisposable
{
    /// <summary>Where a team finds Quorum: in another organisation.</summary>
    public const string Makers = "makers/quorum";

    private const string Name = SimulatedCheckout.OwnRepository;
    private readonly TemporaryFolder _folder = new();
    private readonly GitHubSyntax _syntax;
    private readonly List<PlayedJob> _jobs = [];
    private readonly Dictionary<string, string> _lastPushByWorkflow = [];
    private string _commit = "", _without = "", _workflow = "", _files = ProcessRun.Repository;

    // What all machines see: the repository, the stacks, and what the doubles were asked.
    public string Outside => _folder.Path;

    private string Origin => SimulatedCheckout.BareRepositoryOf(Outside, Name);

    private readonly AwsAccount? _account;

    private PlayedRepository(GitHubSyntax syntax, AwsAccount? account) => (_syntax, _account) = (syntax, account);

    /// <summary>Commands of the build that fail, e.g. <c>Deploy --profile staging</c>.</summary>
    public HashSet<string> Failing { get; } = [];

    /// <summary>A job that runs out of time, e.g. <c>nightly / smoke</c>. GitHub calls it cancelled.</summary>
    public string TimingOut { get; set; } = "";

    /// <inheritdoc cref="PlayedRunner.CancelAt"/>
    public string? CancelAt { get; set; }

    /// <summary>It is more than 1 for a run that is started again.</summary>
    public int Attempt { get; set; } = 1;

    public JsonObject Event { get; set; } = new() { ["repository"] = new JsonObject { ["default_branch"] = "main" } };

    public string EventName { get; set; } = "push";

    public string Ref { get; set; } = "refs/heads/main";

    public JsonObject Secrets { get; } = [];

    /// <summary>The environments that exist. GitHub creates one, without any protection, when a job first names it.</summary>
    public HashSet<string> Environments { get; } = [];

    /// <summary>With a commit of everything that git would take from the checkout that these tests are of.</summary>
    /// <param name="account">Where the build really runs; null: it has a double, which writes down how it is called.</param>
    public static async Task<PlayedRepository> CreateAsync(AwsAccount? account = null)
    {
        LinuxOnly.ForWorkflows();
        Assert.SkipWhen(ProcessRun.OnPath("git") is null, "git is not on PATH.");
        var shared = (await TestContext.Current.GetFixture<SharedCheckout>())!;
        var repository = new PlayedRepository(await shared.Syntax, account);
        await SharedCheckout.GitAsync(repository.Outside, "clone", "-q", "--bare", "--shared", await shared.Origin, repository.Origin);
        return repository;
    }

    /// <summary>A team's, with the files of a folder. The main branch of <see cref="Makers"/> has moved on to something else.</summary>
    public static async Task<PlayedRepository> OfATeamAsync(string files)
    {
        var team = await CreateAsync();
        var makers = SimulatedCheckout.BareRepositoryOf(team.Outside, Makers);
        Directory.Move(Path.GetDirectoryName(team.Origin)!, Path.GetDirectoryName(makers)!);
        await SharedCheckout.CommitAsync(makers, Directory.CreateDirectory(team._folder.At("empty")).FullName);
        team._files = files;
        // Two, as a pull request has a base.
        await SharedCheckout.CommitAsync(team.Origin, files);
        await SharedCheckout.CommitAsync(team.Origin, files);
        return team;
    }

    /// <summary>What the doubles were asked in the last run, one a line.</summary>
    public string[] Calls => File.ReadAllLines(_folder.At("calls"));

    /// <summary>An environment's variable, or with "" the repository's. GitHub makes an environment when a job names it.</summary>
    public void Set(string environment, string name, string value) =>
        File.AppendAllText(_folder.At("variables"), $"{environment} {name} {value}\n");

    /// <summary>From now on, the smoke test of this profile says that a deployment would renew something.</summary>
    public void MakeDeployDue(string profile) => _folder.Write($"due-{profile}", "");

    /// <summary>From now on, the smoke test of this profile says that its deploy role trusts this branch.</summary>
    public void TrustBranch(string profile, string branch) => _folder.Write($"trusted-{profile}", branch);

    /// <summary>A person's machine, with a clone.</summary>
    public async Task<PlayedRunner> DeskAsync()
    {
        var desk = new PlayedRunner(Outside, Failing, mayHaveToken: false, _account);
        Assert.Equal("success", (await desk.UseAsync("actions/checkout", new() { ["fetch-depth"] = 0 })).Outcome);
        Assert.Equal(
            "success", (await desk.UseAsync("pulumi/actions", new() { ["pulumi-version-file"] = "infra/.pulumi.version" })).Outcome);
        return desk;
    }

    /// <summary>A file as it is on main.</summary>
    public Task<string> ReadAsync(string path) => GitAsync("--git-dir", Origin, "show", $"main:{path}");

    /// <summary>The files that each branch but main changes, after its name.</summary>
    public Task<string> BranchesAsync() => GitAsync("--git-dir", Origin, "log", "--branches", "^main", "--format=%S", "--name-only");

    /// <summary>Plays a workflow for an event.</summary>
    /// <param name="without">A job that is left out.</param>
    public async Task<IReadOnlyList<PlayedJob>> PlayAsync(string workflow, JsonObject? inputs = null, string without = "")
    {
        _jobs.Clear();
        (_workflow, _without) = (workflow, without);
        _folder.Write("calls", "");
        _commit = (await GitAsync("--git-dir", Origin, "rev-parse", "main")).Trim();
        var file = _syntax.Read(Path.Combine(_files, ".github/workflows", workflow));
        if (!await PassesPathFilterAsync(workflow)) return [];

        var given = EventName == "workflow_dispatch" ? Dispatched(file, inputs ?? []) : inputs ?? [];
        await PlayAsync(file, new("", given, Secrets, null, Name, _commit));
        return [.. _jobs];
    }

    /// <summary>
    /// A push has the commits since this workflow last ran. Without any, the run stands for the push that brought all files.
    /// GitHub does not apply path filters to tags.
    /// </summary>
    private async Task<bool> PassesPathFilterAsync(string workflow)
    {
        var before = _lastPushByWorkflow.GetValueOrDefault(workflow, _commit);
        _lastPushByWorkflow[workflow] = _commit;
        if (EventName is not ("push" or "pull_request") || Ref.StartsWith("refs/tags/", StringComparison.Ordinal)) return true;

        string[] listing = before == _commit ? ["ls-tree", "-r", "--name-only", _commit] : ["diff", "--name-only", before, _commit];
        var files = (await GitAsync(["--git-dir", Origin, .. listing])).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var triggers = Yaml.Parse(await File.ReadAllTextAsync(Path.Combine(_files, ".github/workflows", workflow)))["on"];
        return PathFilter.Starts(triggers[EventName], files);
    }

    /// <summary>GitHub refuses an input that the workflow does not declare, and adds the defaults of the others.</summary>
    private static JsonObject Dispatched(JsonNode workflow, JsonObject given)
    {
        var trigger = GitHubSyntax.Get(GitHubSyntax.Get(workflow["text"], "on"), "workflow_dispatch");
        var inputs = WithDefaults(trigger as JsonObject, given);
        Assert.All(given, input => Assert.True(inputs.ContainsKey(input.Key), $"Unexpected inputs provided: {input.Key}"));
        return inputs;
    }

    private static JsonObject WithDefaults(JsonNode? trigger, JsonObject given) =>
        new(GitHubSyntax.Entries(GitHubSyntax.Get(trigger, "inputs")).Select(input =>
            KeyValuePair.Create(input.Key, given[input.Key]?.DeepClone() ?? GitHubSyntax.Get(input.Value, "default")?.DeepClone())));

    private async Task<Dictionary<string, JsonObject>> PlayAsync(JsonNode workflow, Call call)
    {
        var (caller, inputs, secrets, callersRights, repository, commit) = call;
        var ended = new Dictionary<string, JsonObject>();
        var jobs = workflow["jobs"]!.AsArray().ToDictionary(job => (string)job!["id"]!, job => job!);
        while (ended.Count < jobs.Count)
        {
            var (id, job) = jobs.First(each => !ended.ContainsKey(each.Key) && Needs(each.Value).All(ended.ContainsKey));
            var text = GitHubSyntax.Get(GitHubSyntax.Get(workflow["text"], "jobs"), id)!;
            var before = new HashSet<string>();
            Collect(job, before);
            var status = new[] { "failure", "cancelled", "skipped" }.FirstOrDefault(
                each => before.Any(name => (string)ended[name]["result"]! == each)) ?? "success";
            var context = new JsonObject
            {
                ["github"] = GitHub(),
                ["inputs"] = inputs.DeepClone(),
                ["vars"] = Variables(""),
                ["secrets"] = secrets.DeepClone(),
                ["job"] = new JsonObject { ["status"] = "success", ["workflow_repository"] = repository, ["workflow_sha"] = commit },
                ["needs"] = new JsonObject(Needs(job).Select(need => KeyValuePair.Create(need, (JsonNode?)ended[need].DeepClone()))),
            };
            var rights = _syntax.Value(GitHubSyntax.Get(text, "permissions"), context)!.AsObject();
            Assert.True(
                callersRights is null || rights.All(right => new[] { "write", $"{right.Value}" }.Contains($"{callersRights[right.Key]}")),
                $"{caller}{id} asks for more than its caller has");
            ended[id] = new() { ["result"] = "skipped", ["outputs"] = new JsonObject() };
            if (id == _without || !True(_syntax.Value(job["if"], context, status))) _jobs.Add(new(caller + id, "skipped", "", []));
            else
                foreach (var leg in Matrix(_syntax.Value(GitHubSyntax.Get(text, "strategy"), context)?["matrix"]))
                {
                    context["matrix"] = leg;
                    var end = (string?)job["ref"] is { } called ? await CallAsync(
                        called, text, context, $"{caller}{id} / ", rights) : await RunAsync(job, text, context, caller + id, rights);
                    ended[id] = Together(ended[id], end);
                }
        }

        return ended;

        void Collect(JsonNode job, HashSet<string> before)
        {
            foreach (var need in Needs(job).Where(before.Add)) Collect(jobs[need], before);
        }
    }

    /// <summary>The jobs of a matrix end as one. A failure stays, and an empty output replaces none.</summary>
    private static JsonObject Together(JsonObject earlier, JsonObject last)
    {
        if ((string?)earlier["result"] == "failure") last["result"] = "failure";
        foreach (var (name, value) in earlier["outputs"]!.AsObject())
            if ($"{last["outputs"]![name]}" == "") last["outputs"]![name] = value?.DeepClone();

        return last;
    }

    private static IEnumerable<string> Needs(JsonNode job) => job["needs"]?.AsArray().Select(need => (string)need!) ?? [];

    private static IEnumerable<JsonObject> Matrix(JsonNode? matrix)
    {
        if (matrix is not JsonObject axes) return [[]];
        if (axes["include"] is JsonArray include) return include.Select(leg => leg!.DeepClone().AsObject());
        return axes.Aggregate<KeyValuePair<string, JsonNode?>, IEnumerable<JsonObject>>([[]], (legs, axis) =>
            legs.SelectMany(
                leg => axis.Value!.AsArray().Select(
                    value => new JsonObject(leg.DeepClone()
                        .AsObject()
                        .Select(each => KeyValuePair.Create(each.Key, each.Value?.DeepClone())))
                    { [axis.Key] = value!.DeepClone() })));
    }

    private async Task<JsonObject> CallAsync(string called, JsonNode text, JsonObject context, string name, JsonObject rights)
    {
        var (repository, path, commit) = called.Split('@') is [var file, var at] && file.Split('/', 3) is [var owner, var its, var rest]
            ? ($"{owner}/{its}", rest, at)
            : ($"{context["job"]!["workflow_repository"]}", called[2..], $"{context["job"]!["workflow_sha"]}");
        var content = await GitAsync("--git-dir", SimulatedCheckout.BareRepositoryOf(Outside, repository), "show", $"{commit}:{path}");
        var workflow = _syntax.Read(_folder.Write(path, content));
        var passed = _syntax.Value(GitHubSyntax.Get(text, "secrets"), context);
        // Nothing is inherited across organisations.
        var secrets = (passed?.ToString() == "inherit" && repository == Name ? context["secrets"] : passed) as JsonObject ?? [];
        var call = GitHubSyntax.Get(GitHubSyntax.Get(workflow["text"], "on"), "workflow_call");
        var given = _syntax.Value(GitHubSyntax.Get(text, "with"), context)?.AsObject() ?? [];
        var jobs = await PlayAsync(workflow, new(name, WithDefaults(call, given), secrets, rights, repository, commit));
        var known = new JsonObject
        {
            ["jobs"] = new JsonObject(
            jobs.Select(job => KeyValuePair.Create(job.Key, (JsonNode?)job.Value.DeepClone())))
        };
        var results = jobs.Values.Select(job => (string?)job["result"]).ToList();
        return new()
        {
            ["result"] = results.Contains("failure") ? "failure" : results.Contains("cancelled") ? "cancelled" : "success",
            ["outputs"] = new JsonObject(GitHubSyntax.Entries(GitHubSyntax.Get(call, "outputs")).Select(output =>
                KeyValuePair.Create(output.Key, _syntax.Value(GitHubSyntax.Get(output.Value, "value"), known)))),
        };
    }

    private async Task<JsonObject> RunAsync(JsonNode job, JsonNode text, JsonObject context, string name, JsonObject rights)
    {
        var environment = _syntax.Value(GitHubSyntax.Get(text, "environment"), context)?.ToString() ?? "";
        if (environment != "") Environments.Add(environment);
        context["vars"] = Variables(environment);
        using var runner = new PlayedRunner(Outside, Failing, rights.ContainsKey("id-token"), _account, environment) { CancelAt = CancelAt };
        context["github"]!["workspace"] = runner.Workspace;
        context["steps"] = new JsonObject();
        var steps = new List<PlayedStep>();
        var status = name == TimingOut
            ? "cancelled"
            : await StepsAsync(job["steps"], GitHubSyntax.Get(text, "steps"), context, runner, steps);
        _jobs.Add(new(name, status, _syntax.Value(GitHubSyntax.Get(text, "runs-on"), context)!.ToString(), steps, runner.Summary));
        return new() { ["result"] = status, ["outputs"] = _syntax.Value(GitHubSyntax.Get(text, "outputs"), context) ?? new JsonObject() };
    }

    /// <param name="written">The same steps as they stand in the file.</param>
    /// <param name="played">Gets what was run; an action of this repository is its steps.</param>
    private async Task<string> StepsAsync(
        JsonNode? steps, JsonNode? written, JsonObject context, PlayedRunner runner, List<PlayedStep> played)
    {
        var status = "success";
        context["steps"] = new JsonObject();
        foreach (var (step, text) in steps!.AsArray().Zip(written!["seq"]!.AsArray()))
        {
            if (!True(_syntax.Value(step!["if"], context, status)))
            {
                context["steps"]![(string)step["id"]!] = new JsonObject { ["outcome"] = "skipped", ["conclusion"] = "skipped" };
                continue;
            }
            var what = ((string?)step["uses"])?.Split('@')[0] ?? (string)step["run"]!;
            var with = _syntax.Value(GitHubSyntax.Get(text, "with"), context)?.AsObject() ?? [];
            var (outcome, outputs) = ("", new JsonObject());
            if (step["uses"] is not null && what.StartsWith("./", StringComparison.Ordinal))
                outcome = await ActionAsync(what, with, context, runner, played);
            else
            {
                var variables = _syntax.Value(GitHubSyntax.Get(text, "env"), context)?.AsObject() ?? [];
                variables["GITHUB_ACTION_PATH"] = context["github"]!["action_path"]?.DeepClone();
                variables["GITHUB_EVENT_NAME"] = EventName;
                variables["GITHUB_REF"] = Ref;
                variables["GITHUB_REF_NAME"] = Ref.Split('/', 3)[2];
                variables["GITHUB_RUN_ATTEMPT"] = $"{Attempt}";
                variables["GITHUB_RUN_ID"] = context["github"]!["run_id"]!.DeepClone();
                variables["GITHUB_WORKFLOW_REF"] = context["github"]!["workflow_ref"]!.DeepClone();
                var folder = _syntax.Value(GitHubSyntax.Get(text, "working-directory"), context)?.ToString() ?? ".";
                var running = step["uses"] is null ? runner.RunAsync(what, variables, folder) : runner.UseAsync(what, with);
                (outcome, outputs, var said) = await running;
                played.Add(new(what, outcome, with, said));
            }
            context["steps"]![(string)step["id"]!] = new JsonObject
            {
                ["outcome"] = outcome,
                ["conclusion"] = outcome,
                ["outputs"] = outputs,
            };
            if (outcome != "success" && status != "cancelled") status = outcome;
        }
        return status;
    }

    /// <summary>An action in the workspace. It sees its inputs, but neither the job's variables nor its secrets.</summary>
    private Task<string> ActionAsync(string folder, JsonObject with, JsonObject context, PlayedRunner runner, List<PlayedStep> played)
    {
        var action = _syntax.Read(Path.Combine(runner.Workspace, folder, "action.yml"));
        var inputs = GitHubSyntax.Entries(GitHubSyntax.Get(action["text"], "inputs"))
            .ToDictionary(input => input.Key, input => input.Value);
        Assert.Empty(with.Select(given => given.Key).Except(inputs.Keys).Select(input => $"{folder} has no input {input}"));
        Assert.All(
            inputs,
            input => Assert.True(
                with.ContainsKey(input.Key) || GitHubSyntax.Get(input.Value, "default") is not null, $"{folder} needs {input.Key}"));
        var seen = new JsonObject(context.Where(each => each.Key is "github" or "job" or "matrix")
            .Select(each => KeyValuePair.Create(each.Key, each.Value?.DeepClone())))
        {
            ["inputs"] = new JsonObject(
                inputs.Select(
                    input => KeyValuePair.Create(
                        input.Key, with[input.Key]?.DeepClone() ?? GitHubSyntax.Get(input.Value, "default")?.DeepClone()))),
        };
        seen["github"]!["action_path"] = Path.Combine(runner.Workspace, folder);
        return StepsAsync(action["steps"], GitHubSyntax.Get(GitHubSyntax.Get(action["text"], "runs"), "steps"), seen, runner, played);
    }

    private JsonObject Variables(string environment)
    {
        var variables = new JsonObject();
        foreach (var line in File.Exists(_folder.At("variables")) ? File.ReadAllLines(_folder.At("variables")) : [])
            if (line.Split(' ') is [var of, var name, var value] && (of == "" || of == environment)) variables[name] = value;
        return variables;
    }

    private JsonObject GitHub() => new()
    {
        ["event_name"] = EventName,
        ["event"] = Event.DeepClone(),
        ["repository"] = Name,
        ["ref"] = Ref,
        ["sha"] = _commit,
        ["token"] = "token",
        ["server_url"] = "https://github.com",
        ["run_id"] = "1",
        ["workflow"] = "played",
        ["workflow_ref"] = $"{Name}/.github/workflows/{_workflow}@{Ref}",
    };

    private static bool True(JsonNode? value) => value?.ToString() is not (null or "" or "false" or "0");

    private Task<string> GitAsync(params string[] arguments) => SharedCheckout.GitAsync(_folder.Path, arguments);

    public void Dispose() => _folder.Dispose();

    /// <summary>What a workflow is given, and where its file is from.</summary>
    private sealed record Call(string Caller, JsonObject Inputs, JsonObject Secrets, JsonObject? Rights, string Repository, string Commit);
}
