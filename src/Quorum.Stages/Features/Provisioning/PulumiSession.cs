using System.ComponentModel;
using Pulumi.Automation;
using Pulumi.Automation.Commands.Exceptions;
using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Infra;
using Quorum.Provisioning;
using Quorum.Settings;

namespace Quorum.Features.Provisioning;

/// <summary>This profile's stack of the program in <c>infra/</c>, opened through Pulumi Automation.</summary>
internal sealed class PulumiSession(QuorumSettings settings, EcsClusterReader? ecs = null)
{
    private static readonly string[] PassphraseVariables = ["PULUMI_CONFIG_PASSPHRASE", "PULUMI_CONFIG_PASSPHRASE_FILE"];

    public async Task<WorkspaceStack> OpenAsync(bool create, CancellationToken cancellation)
    {
        PulumiCommandCheck.ThrowIfMissing(Environment.GetEnvironmentVariable("PATH"));
        CheckSecrets(Environment.GetEnvironmentVariable);
        var args = new LocalProgramArgs(settings.Profile, Path.Combine(settings.Root, "infra"))
        {
            SecretsProvider = settings.Infra.SecretsProvider is { Length: > 0 } provider ? provider : null,
            EnvironmentVariables = new Dictionary<string, string?>
            {
                ["PULUMI_SKIP_UPDATE_CHECK"] = "true",
                // A clean checkout has no stack file that says how the state is encrypted. The state says it itself.
                ["PULUMI_FALLBACK_TO_STATE_SECRETS_MANAGER"] = "true",
                ["AWS_REGION"] = settings.Region,
            },
        };
        if (settings.Infra.StateBackend is { Length: > 0 } backend) args.EnvironmentVariables["PULUMI_BACKEND_URL"] = backend;
        try
        {
            return await OpenGuardedAsync(args, create, cancellation);
        }
        catch (StackNotFoundException missing)
        {
            throw new StageException(
                $"There is no stack {settings.Profile} yet.", Advice.ProvisionInfra.With("--profile", settings.Profile), missing);
        }
        catch (CommandException failed)
        {
            throw Explain("could not open the stack", failed);
        }
        catch (Exception other) when (other is InvalidOperationException or Win32Exception)
        {
            throw new StageException(
                $"The Pulumi CLI cannot be used: {other.Message}", "Check that `pulumi version` works in this terminal", other);
        }
    }

    private async Task<WorkspaceStack> OpenGuardedAsync(LocalProgramArgs args, bool create, CancellationToken cancellation)
    {
        var guard = new StackGuard(settings, ecs);
        WorkspaceStack stack;
        try
        {
            stack = await LocalWorkspace.SelectStackAsync(args, cancellation);
        }
        catch (StackNotFoundException)
        {
            await guard.RequireAsync(owner: null, cancellation);
            if (!create) throw;
            stack = await LocalWorkspace.CreateOrSelectStackAsync(args, cancellation);
        }

        try
        {
            PulumiCommandCheck.ThrowIfTooOld(stack.Workspace.PulumiVersion);
            await guard.RequireAsync(await OwnerAsync(stack, cancellation), cancellation);
            return stack;
        }
        catch
        {
            stack.Dispose();
            throw;
        }
    }

    private async Task<StackOwner?> OwnerAsync(WorkspaceStack stack, CancellationToken cancellation)
    {
        try
        {
            var export = await stack.ExportStackAsync(cancellation);
            return StackOwner.Of(export.Json);
        }
        catch (CommandException failed)
        {
            // The exception quotes the standard output, where a part of the export may stand with its secrets.
            var reason = failed.Message.Split("\nstderr:") is [_, .., var errors] ? errors.Trim() : "the export failed";
            throw new StageException(
                $"Pulumi could not read the stack {settings.Profile}: {reason}",
                $"{ByHand("preview")} shows the same, with more detail");
        }
    }

    /// <summary>The settings as the engine's configuration, with the keys that a person would set by hand. None is secret.</summary>
    public static Dictionary<string, ConfigValue> Configuration(InfraConfig config)
    {
        var values = config.ToKeys().ToDictionary(pair => $"{InfraProgram.Project}:{pair.Key}", pair => new ConfigValue(pair.Value));
        values["aws:region"] = new(config.Region);
        // The provider refuses to work in any other account.
        values["aws:allowedAccountIds"] = new($"[\"{config.AccountId}\"]");
        return values;
    }

    public StageException Explain(string what, CommandException failed)
    {
        if (failed is ConcurrentUpdateException)
        {
            var holders = StackLock.FindAll(failed.Message) is { Count: > 0 } all ? string.Join(" and ", all) : "another update";
            return new($"The stack {settings.Profile} is locked by {holders}.",
                $"Wait for it to end. If no update runs any more, remove all locks: {ByHand("cancel")} --yes", failed);
        }

        if (failed.Message.Contains("PULUMI_ACCESS_TOKEN must be set", StringComparison.Ordinal))
            return new(
                $"{InfraOptions.Parameter} names no stateBackend, and nobody is logged in to Pulumi's own service.",
                $"name one, or log in: pulumi login, in Actions the secret PULUMI_ACCESS_TOKEN ({Advice.Docs("getting-to-aws")})",
                failed);

        return new(
            $"Pulumi {what} {settings.Profile}: {failed.Message.Trim()}",
            $"{ByHand("preview")} shows the same, with more detail",
            failed);
    }

    // Without the variable, the CLI would use the backend that the person last logged in to.
    private string ByHand(string command)
    {
        var backend = settings.Infra.StateBackend is { Length: > 0 } url ? $"PULUMI_BACKEND_URL='{url}' " : "";
        return $"cd infra && {backend}pulumi {command} --stack {settings.Profile}";
    }

    private void CheckSecrets(Func<string, string?> environment)
    {
        var passphrase = settings.Infra.SecretsProvider is "" or "passphrase";
        // Pulumi's own service keeps the key. With a state backend of your own the passphrase must be set, even when it is empty.
        if (passphrase && settings.Infra.StateBackend != "" && PassphraseVariables.All(name => environment(name) is null))
            throw new StageException(
                $"The state backend {settings.Infra.StateBackend} needs a passphrase or a key to encrypt with.",
                $"Set {PassphraseVariables[0]} (it may be empty), or give secretsProvider=awskms://alias/NAME?region={settings.Region} "
                    + $"in {InfraOptions.Parameter}");
    }
}
