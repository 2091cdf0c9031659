using System.ComponentModel;
using System.Text.Json;
using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra;

namespace Quorum.Base.Stack.Engines;

/// <summary>Opens the current profile's stack through Pulumi's Automation API. The Pulumi program is in <c>infra/</c>.</summary>
internal sealed class PulumiSession(QuorumSettings settings)
{
    public const string IgnoreTags = "aws:ignoreTags";

    private static readonly string[] PassphraseVariables = ["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"];

    /// <returns>Null when the stack is missing and is not to be created.</returns>
    public async Task<WorkspaceStack?> OpenAsync(bool create, CancellationToken cancellation)
    {
        PulumiCommandCheck.ThrowIfMissing(RunEnvironment.Get("PATH"));
        RequirePassphraseIfNeeded(RunEnvironment.Get);
        var args = new LocalProgramArgs(settings.Profile, Path.Combine(settings.Root, "infra"))
        {
            SecretsProvider = settings.Infra.SecretsProvider is { Length: > 0 } provider ? provider : null,
            EnvironmentVariables = new Dictionary<string, string?>
            {
                ["PULUMI_SKIP_UPDATE_CHECK"] = "true",
                // A clean checkout has no stack file to specify how the state is encrypted, so let Pulumi read that from the state.
                ["PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER"] = "true",
                ["AWS_REGION"] = settings.Region,
                // Pulumi compiles infra/ for each preview and update, and the analyzers would take most of that time.
                ["RunAnalyzers"] = "false",
                // All of a user's builds share MSBuild's server, and Pulumi's language host before 3.122.3 kills it under another run.
                ["DOTNET_CLI_USE_MSBUILD_SERVER"] = "false",
            },
        };
        if (settings.Infra.StateBackend is { Length: > 0 } backend) args.EnvironmentVariables["PULUMI_BACKEND_URL"] = backend;

        // A null value removes the variable from what the CLI inherits.
        foreach (var name in PulumiVariables.FindHarmful()) args.EnvironmentVariables[name] = null;

        try
        {
            return create
                ? await LocalWorkspace.CreateOrSelectStackAsync(args, cancellation)
                : await LocalWorkspace.SelectStackAsync(args, cancellation);
        }
        catch (StackNotFoundException) when (!create)
        {
            return null;
        }
        catch (CommandException failed)
        {
            throw Explain("open", failed);
        }
        catch (Exception other) when (other is InvalidOperationException or Win32Exception)
        {
            throw new StageException(
                $"The Pulumi CLI cannot be used: {other.Message}", "Check that `pulumi version` works in this terminal", other);
        }
    }

    /// <summary>Returns the stack's state, with its secrets in plain text.</summary>
    public async Task<JsonElement> ExportAsync(WorkspaceStack stack, CancellationToken cancellation)
    {
        try
        {
            var export = await stack.ExportStackAsync(cancellation);
            return export.Json;
        }
        catch (CommandException failed)
        {
            // Omit the original exception: it quotes standard output, which may contain a part of the export and its secrets.
            throw new StackException(
                $"Pulumi could not read the stack {settings.Profile}: {ErrorOutput(failed)}",
                $"to see the error in more detail, run {ManualCommand("stack")}");
        }
    }

    /// <summary>
    /// Converts the infrastructure options to Pulumi configuration values, such as <c>aws:region</c>. No value is secret.
    /// </summary>
    /// <param name="ignoredTagsBefore">True if the stack file already has an ignoreTags list, which must then be overwritten.</param>
    public static Dictionary<string, ConfigValue> Configuration(InfraConfig config, bool ignoredTagsBefore = false)
    {
        var values = config.ToKeys().ToDictionary(pair => $"{InfraProgram.Project}:{pair.Key}", pair => new ConfigValue(pair.Value));
        values["aws:region"] = new(config.Region);
        // Make Pulumi's AWS provider reject credentials for any account except the profile's account.
        values["aws:allowedAccountIds"] = new($"[\"{config.AccountId}\"]");
        if (config.IgnoreTags.Count > 0 || ignoredTagsBefore) values[IgnoreTags] = new(IgnoreList(config));
        return values;
    }

    private static string IgnoreList(InfraConfig config)
    {
        var isPrefix = config.IgnoreTags.ToLookup(pattern => pattern.EndsWith('*'));
        return JsonSerializer.Serialize(new { keys = isPrefix[false], keyPrefixes = isPrefix[true].Select(prefix => prefix[..^1]) });
    }

    /// <param name="verb">The operation that failed, such as "update".</param>
    /// <param name="causes">The errors from Pulumi's events. If there are none, standard error is used instead.</param>
    public StackException Explain(string verb, CommandException failed, IReadOnlyList<string>? causes = null)
    {
        if (failed is ConcurrentUpdateException)
            return new StackLockedException(settings.Profile, failed.Message, ManualCommand("cancel", "--yes").ToString());

        if (failed.Message.Contains("PULUMI_ACCESS_TOKEN must be set", StringComparison.Ordinal))
            return new(
                $"{InfraOptions.Parameter} does not set stateBackend, and you are not logged in to Pulumi Cloud.",
                $"set \"stateBackend\" in InfraOptions, as {Advice.To("Bootstrap")} does, or log in with `pulumi login` "
                + $"(in GitHub Actions, set the secret PULUMI_ACCESS_TOKEN); see {Advice.Docs("getting-to-aws")}",
                failed);

        string? warning = null;
        var reports = new ArtifactStore(settings.ArtifactsFolder, Redaction.Shared) { Warn = text => warning = text };
        var log = reports.WriteText("pulumi.log", failed.Message);
        return StackException.Of(
            $"Pulumi could not {verb} the stack {settings.Profile}",
            causes is [_, ..] ? causes : [ErrorOutput(failed)],
            warning ?? $"Pulumi's complete output is in {Path.GetRelativePath(settings.Root, log)}",
            failed);
    }

    private static string ErrorOutput(CommandException failed) =>
        failed.Message.Split("\nstderr:") is [_, .., var errors] && errors.Trim() is [_, ..] text ? text : "the CLI reported no reason";

    // Without PULUMI_BACKEND_URL, the CLI would use the backend that the user last logged in to.
    private ShellCommand ManualCommand(string verb, params string[] options) =>
        new(["pulumi", verb, "--stack", settings.Profile, .. options, "--cwd", "infra"])
        {
            Variables = settings.Infra.StateBackend is { Length: > 0 } url ? [("PULUMI_BACKEND_URL", url)] : [],
        };

    private void RequirePassphraseIfNeeded(Func<string, string?> readVariable)
    {
        var usesPassphrase = settings.Infra.SecretsProvider is "" or "passphrase";
        // Pulumi Cloud manages the encryption key itself. A self-managed backend requires the passphrase to be set, even if it is empty.
        if (usesPassphrase && settings.Infra.StateBackend != "" && PassphraseVariables.All(name => readVariable(name) is null))
            throw new StageException(
                $"The state backend {settings.Infra.StateBackend} needs a passphrase or a key to encrypt the stack's secrets.",
                StackException.MissingPassphraseRemedy);
    }
}
