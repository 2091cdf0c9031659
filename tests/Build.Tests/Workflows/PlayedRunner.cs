using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Build.Tests.Aws;

namespace Build.Tests.Workflows;

/// <summary>One machine: an empty home, a clone, and doubles of what would need the outside.</summary>
/// <param name="outside">Folder in the place of the outside: the repositories, and what the doubles write.</param>
/// <param name="failing">Commands of the build that fail.</param>
/// <param name="account">The account in which the build really runs; null: the build has a double, too.</param>
/// <param name="environment">The job's GitHub environment.</param>
internal sealed partial class PlayedRunner(
    string outside, IReadOnlySet<string> failing, bool mayHaveToken, AwsAccount? account = null, string environment = "") : IDisposable
{
    /// <summary>In the place of build.sh.</summary>
    public const string BuildScript = "#!/bin/sh\nexec \"$GITHUB_WORKSPACE/../bin/played-build\" \"$@\"\n";

    private static readonly Dictionary<string, string> ActionInputs = new()
    {
        ["actions/checkout"] = "fetch-depth path persist-credentials ref repository",
        ["actions/setup-dotnet"] = "cache dotnet-version global-json-file",
        ["actions/setup-node"] = "node-version-file",
        ["actions/upload-artifact"] = "if-no-files-found include-hidden-files name path",
        ["actions/download-artifact"] = "merge-multiple name path pattern",
        ["aws-actions/configure-aws-credentials"] = "allowed-account-ids aws-region role-duration-seconds role-to-assume",
        ["pulumi/actions"] = "pulumi-version pulumi-version-file",
        ["docker://rhysd/actionlint"] = "",
    };

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, string?> _environment = [];

    public string Workspace => _folder.At("workspace");

    /// <summary>The folder with the doubles of programs.</summary>
    public string Programs => _folder.At("bin");

    /// <summary>What all steps have written into their summaries.</summary>
    public string Summary => File.Exists(_folder.At("summary")) ? File.ReadAllText(_folder.At("summary")) : "";

    /// <summary>Somebody cancels the run as soon as a step prints these words.</summary>
    public string? CancelAt { get; init; }

    public async Task<(string Outcome, JsonObject Outputs, string Said)> UseAsync(string action, JsonObject with)
    {
        Assert.Empty(with.Select(input => input.Key).Except(ActionInputs[action].Split(' ')).Select(key => $"{action} has no input {key}"));
        var problem = action switch
        {
            "actions/checkout" => await CheckOutAsync(with),
            "actions/setup-dotnet" =>
                File.Exists(Path.Combine(Workspace, $"{with["global-json-file"] ?? "global.json"}")) ? "" : "no global.json",
            "actions/setup-node" => File.Exists(Path.Combine(Workspace, $"{with["node-version-file"]}")) ? "" : "no version file",
            "pulumi/actions" => InstallPulumi(with),
            "aws-actions/configure-aws-credentials" => await AssumeRoleAsync(with),
            "actions/upload-artifact" => Upload(with),
            "actions/download-artifact" => Download(with),
            _ => "",
        };
        return (problem.Length == 0 ? "success" : "failure", [], problem);
    }

    /// <summary>As the runner does it: bash -e, with files for outputs and for the variables of later steps.</summary>
    public async Task<(string Outcome, JsonObject Outputs, string Said)> RunAsync(string command, JsonObject variables, string folder = ".")
    {
        var outputs = _folder.Write("output", "");
        var exported = _folder.Write("exported", "");
        var path = _environment.GetValueOrDefault("PATH") ?? Environment.GetEnvironmentVariable("PATH");
        var all = new Dictionary<string, string?>(_environment)
        {
            ["CI"] = "true",
            ["GITHUB_ACTIONS"] = "true",
            ["GITHUB_ENV"] = exported,
            ["GITHUB_OUTPUT"] = outputs,
            ["GITHUB_PATH"] = _folder.At("path"),
            ["GITHUB_STEP_SUMMARY"] = _folder.At("summary"),
            ["GITHUB_WORKSPACE"] = Workspace,
            ["HOME"] = _folder.At("home"),
            ["PATH"] = $"{_folder.At("bin")}:{path}",
            ["RUNNER_TEMP"] = Directory.CreateDirectory(_folder.At("temp")).FullName,
        };
        // The build then prints each of its steps, so that a cancel can meet any of them.
        if (CancelAt is not null) all["QUORUM_PROGRESS"] = "all";
        foreach (var (name, value) in variables) all[name] = value?.ToString() ?? "";
        // These scripts would compile a clone and download a system as root, and a played job compiles and installs nothing.
        if (command is ".github/scripts/other-machine.sh" or ".github/scripts/install-boot-disk.sh") command = $"test -x {command}";
        string[] arguments = ["-e", _folder.Write("step.sh", command)];
        var start = ProcessRun.Start("/bin/bash", Path.GetFullPath(folder, Workspace), arguments, all);
        Task? cancelling = null;
        var run = await ProcessRun.RunAsync(start, CancelAt is null ? [] : [(CancelAt, BeginToCancel)]);
        if (cancelling is not null) await cancelling;

        foreach (var (name, value) in Outputs(await File.ReadAllTextAsync(exported))) _environment[name] = $"{value}";

        var outcome = cancelling is not null ? "cancelled" : run.ExitCode == 0 ? "success" : "failure";
        return (outcome, Outputs(await File.ReadAllTextAsync(outputs)), run.Output + run.Error);

        // The step's output must still be read while it is cancelled.
        Task BeginToCancel(int shell)
        {
            cancelling = RunnerSignals.CancelAsync(shell);
            return Task.CompletedTask;
        }
    }

    /// <summary>Writes an entry, <c>"Key": "value",</c>, into a profile's file.</summary>
    public void Configure(string file, string entry)
    {
        var profile = JsonNode.Parse(File.ReadAllText(Path.Combine(Workspace, file)))!.AsObject();
        foreach (var (key, value) in JsonNode.Parse($"{{{entry.TrimEnd(',')}}}")!.AsObject()) profile[key] = value!.DeepClone();
        File.WriteAllText(Path.Combine(Workspace, file), profile.ToJsonString());
    }

    private async Task<string> CheckOutAsync(JsonObject with)
    {
        Directory.CreateDirectory(_folder.At("home"));
        if (await SimulatedCheckout.RunAsync(outside, Workspace, with) is { Length: > 0 } problem) return problem;
        if (File.Exists(_folder.At("workspace/build.sh"))) _folder.Write("workspace/build.sh", BuildScript);
        // What build.sh compiles is compiled already.
        if (account is not null)
            Double("bin/played-build", $$"""
                case $1 in Test* | Rehearse) exit 0 ;; esac
                NUKE_ROOT='{{Workspace}}' exec dotnet '{{Path.Combine(ProcessRun.Repository, "build/bin/Debug/_build.dll")}}' "$@"
                """);
        else Double("bin/played-build", $$"""
            echo "$* as=$AWS_ROLE account=$DEPLOY_ACCOUNT token=$PULUMI_ACCESS_TOKEN" >>'{{outside}}/calls'
            grep -h ClusterName .nuke/parameters.json
            case "$*" in
            'Deploy --'* | Smoke* | RestoreDrill* | RefreshInstances*) [ -x '{{_folder.At("bin/pulumi")}}' ] || { echo 'no pinned pulumi' >&2; exit 1; } ;;
            esac
            case "$*" in
            {{string.Join("|", failing.Append("none").Select(each => $"'{each}'"))}}) result=failed ;;
            Smoke*) [ ! -f '{{outside}}/room' ] || cat '{{outside}}/room' >>"$GITHUB_OUTPUT" ;;
            PinBaseImage) sed -i 's/"digest": null/"digest": "sha256:0"/' images/elasticsearch/base.lock.json ;;
            Pack*) mkdir -p artifacts/packages && touch "artifacts/packages/Quorum.Build.${3#v}${QUORUM_PACKAGES#real}.nupkg" ;;
            esac
            [ "${QUORUM_WORKFLOW_DISABLES_PEOPLE:-}" != true ] || touch "{{outside}}/disables-people-$3"
            [ ! -f "{{outside}}/held-back-$3" ] || echo held-back=true >>"$GITHUB_OUTPUT"
            [ ! -f "{{outside}}/go-on-$3" ] || echo go-on=true >>"$GITHUB_OUTPUT"
            if [ "$1" = Smoke ]; then
              [ -f "{{outside}}/due-$3" ] && due=true
              echo "deploy-due=${due:-false}" >>"${GITHUB_OUTPUT:-/dev/null}"
              [ ! -f "{{outside}}/trusted-$3" ] || echo "trusted-branch=$(cat "{{outside}}/trusted-$3")" >>"$GITHUB_OUTPUT"
            fi
            echo "result=${result:-succeeded}" >>"${GITHUB_OUTPUT:-/dev/null}"
            [ -z "$result" ]
            """);
        // The feed of this machine may lack packages that are to be locked; PackageLockTests does it with one that it has.
        Double("bin/dotnet", $"""
            case $1 in
            restore) ls "$2" && touch build/packages.lock.json infra/packages.lock.json ;;
            nuget) echo "dotnet $* key=$NUGET_API_KEY" >>'{outside}/calls' ;;
            *) exec '{ProcessRun.OnPath("dotnet")}' "$@" ;;
            esac
            """);
        // A played job installs nothing on this machine.
        Double("bin/sudo", """[ "$1" = apt-get ]""");
        Double("bin/apt-get", """shift 2; for package; do touch "${package}_0.deb"; done""");
        Double("bin/dpkg", "exit 0");
        Double("bin/npm", "exit 0");
        Double("bin/micromamba", "exit 0");
        Double("bin/python3", $"""
            [ "$1 $2" = '-m venv' ] || exec '{ProcessRun.OnPath("python3")}' "$@"
            for folder; do :; done
            mkdir -p "$folder/bin" && printf '#!/bin/sh\n' >"$folder/bin/pip" && chmod +x "$folder/bin/pip"
            """);
        Double("bin/docker", $"echo \"docker $*\" >>'{outside}/calls'");
        Double("bin/gh", $$"""
            echo "gh $*" >>'{{outside}}/calls'
            [ "$1 $2" != 'issue list' ] || cat '{{outside}}/issues' 2>/dev/null || echo '[]'
            [ "$1 $2" != 'variable set' ] || echo "$5 $3 $7" >>'{{outside}}/variables'
            [ "$1 $2" != 'api repos/octo-org/octo-repo' ] ||
              echo '{ "id": 5678, "name": "octo-repo", "owner": { "login": "octo-org", "id": 1234 }, "permissions": { "push": true } }'
            """);

        // A login has no browser, and its session is in a variable. The real CLI writes the profiles, and reaches nobody.
        // Like the real login, this one refuses a profile that has other credentials.
        Double("bin/aws", $"""
            case "$1 $2" in
            'login --profile')
              for key in aws_access_key_id credential_process; do
                AWS_CONFIG_FILE="$HOME/.aws/config" AWS_SHARED_CREDENTIALS_FILE="$HOME/.aws/credentials" \
                  '{ProcessRun.OnPath("aws")}' configure get "$key" --profile "$3" >/dev/null 2>&1 || continue
                echo "The profile $3 already has credentials." >&2
                exit 253
              done
              echo "$3 $5" >"$HOME/login" ;;
            'configure export-credentials') [ "$4 $6" = "$(cat "$HOME/login")" ] && echo "$PLAYED_SESSION" ;;
            'configure set') AWS_CONFIG_FILE="$HOME/.aws/config" exec '{ProcessRun.OnPath("aws")}' "$@" ;;
            *) exit 1 ;;
            esac
            """);
        return "";
    }

    private string InstallPulumi(JsonObject with)
    {
        if (!File.Exists(Path.Combine(Workspace, with["pulumi-version-file"]!.ToString()))) return "no such version file";
        if (account is null) Double("bin/pulumi", "exit 0");
        return "";
    }

    private string Upload(JsonObject with)
    {
        var patterns = with["path"]!.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (patterns.Any(pattern => pattern.Split('/').Skip(1).Any(part => part is "." or ".."))) return "a path has . or .. in it";
        var found = patterns.SelectMany(Matching).Where(Path.Exists).ToList();
        if (found.Count == 0)
            return with["if-no-files-found"]?.ToString() == "error" ? $"No files were found with the provided path: {with["path"]}" : "";
        var artifact = Directory.CreateDirectory(Path.Combine(outside, "artifacts", with["name"]!.ToString())).FullName;
        // Files keep their path below the folder that all patterns have in common.
        var starts = patterns.Select(SearchPath).ToList();
        var common = starts[0];
        while (!Directory.Exists(common) || !starts.All(start => $"{start}/".StartsWith($"{common}/", StringComparison.Ordinal)))
            common = Path.GetDirectoryName(common)!;
        var files = found.SelectMany(path => File.Exists(path) ? [path] : Directory.GetFiles(path, "*", SearchOption.AllDirectories));
        foreach (var file in files) Copy(file, Path.Combine(artifact, Path.GetRelativePath(common, file)));
        return "";
    }

    private string SearchPath(string pattern) =>
        Path.GetFullPath(pattern.Split('*')[0] is [_, ..] start ? start : ".", Workspace).TrimEnd('/');

    private IEnumerable<string> Matching(string pattern) => !pattern.Contains('*', StringComparison.Ordinal) ? [SearchPath(pattern)]
        : Directory.EnumerateFiles(SearchPath(pattern), Path.GetFileName(pattern), SearchOption.AllDirectories)
            .Where(file => !Path.GetRelativePath(Workspace, file).StartsWith('.'));

    private string Download(JsonObject with)
    {
        var artifact = Path.Combine(outside, "artifacts", (with["name"] ?? with["pattern"])!.ToString());
        if (!Directory.Exists(artifact)) return with["name"] is null ? "" : $"Artifact '{with["name"]}' not found";
        foreach (var file in Directory.EnumerateFiles(artifact, "*", SearchOption.AllDirectories))
            Copy(file, Path.Combine(Workspace, with["path"]!.ToString(), Path.GetRelativePath(artifact, file)));
        return "";
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        File.Copy(from, to, overwrite: true);
    }

    private async Task<string> AssumeRoleAsync(JsonObject with)
    {
        if (!mayHaveToken) return "the job may not ask for a token: id-token: write";
        if (with["aws-region"]?.ToString() is not { Length: > 0 }) return "Input required and not supplied: aws-region";
        if (with["role-to-assume"]?.ToString() is not { Length: > 0 } role) return "Could not load credentials from any providers";
        if (with["allowed-account-ids"]?.ToString() != role.Split(':')[4]) return $"{role} is of an account that is not allowed";
        _environment["AWS_ROLE"] = role;
        if (account is null) return "";
        var seconds = int.Parse(with["role-duration-seconds"]?.ToString() ?? "3600", CultureInfo.InvariantCulture);
        foreach (var (name, value) in await account.JobAsync(environment, role.Split(":role/")[1], seconds)) _environment[name] = value;
        return "";
    }

    private void Double(string path, string script)
    {
        var file = _folder.Write(path, $"#!/bin/sh\n{script.ReplaceLineEndings("\n")}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    // The last value of a name counts.
    private static JsonObject Outputs(string text) =>
        new(
            Output().Matches(text).Reverse().DistinctBy(match => match.Groups["name"].Value).Select(
                match => KeyValuePair.Create(match.Groups["name"].Value, (JsonNode?)match.Groups["value"].Value)));

    [GeneratedRegex(@"(?m)^(?<name>[a-z-]+)(=(?<value>.*)|<<(?<end>\S+)\n(?<value>[\s\S]*?)\n\k<end>)$")]
    private static partial Regex Output();

    public void Dispose() => _folder.Dispose();
}
