using System.Text.RegularExpressions;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster;
using Quorum.Base.Cluster.Deployments;
using Quorum.Base.Cluster.Security;
using Quorum.Base.Input.Settings;
using Quorum.Base.Input.Text;
using Quorum.Base.Running;
using Quorum.Features.Images.Config;
using Quorum.Features.Images.Kibana;
using Quorum.Foundation;

namespace Quorum.Features.Secrets;

/// <summary>
/// Stores, removes or lists secure settings. The value is read from a file, to keep it out of the shell history and the process list.
/// </summary>
internal sealed partial record KeystoreCommand(
    string Root, string? KeystoreSetting, string? KeystoreFile, bool KeystoreRemove, string? KeystoreOf, string? KeystoreVersion) : Command
{
    /// <summary>The size of SSM's largest parameter.</summary>
    private const int MaxBytes = 8 << 10;

    private const string DefaultClientConsent = "default-s3-client";

    public override Effect Effect => IsListing ? Effect.Reads : Effect.ChangesCluster;

    public override string Example => "--keystore-setting s3.client.other.secret_key --keystore-file secret.txt";

    /// <summary>Each write leaves a usable keystore, so an interrupted run leaves nothing to finish.</summary>
    public override bool IsRecorded => false;

    private bool IsListing => this is { KeystoreSetting: null, KeystoreFile: null, KeystoreVersion: null, KeystoreRemove: false };

    private ImageKind Kind => KeystoreOf == ImageKind.Kibana.Name ? ImageKind.Kibana : ImageKind.Elasticsearch;

    private string Entry => $"{KeystoreSetting} ({Kind.Name} keystore)";

    // Null if the file is too large. Cache the content: --keystore-file may be a pipe, which can be read only once.
    private string? Content => field ??= TextFile.Decode(File.OpenRead(Path.Combine(Root, KeystoreFile!)), MaxBytes);

    public override void Check()
    {
        // Never print the file name, because the user may have typed the secret itself instead.
        (string Option, string? Value, string? Error)[] options =
        [
            (nameof(KeystoreSetting), KeystoreSetting, SettingError()),
            (nameof(KeystoreFile), KeystoreFile is null ? null : "(not shown)", FileError()),
            (nameof(KeystoreVersion), KeystoreVersion, VersionError()),
            (nameof(KeystoreOf), KeystoreOf, (KeystoreOf ?? Kind.Name) == Kind.Name ? null : "expected elasticsearch or kibana"),
        ];
        var problems = from option in options
                       where option.Error is not null
                       select new InputProblem(option.Option, option.Value ?? "", option.Error);
        if (problems.Any()) throw new InputException([.. problems]);
    }

    public override async Task<StageOutcome> PreviewAsync(CommandRun run)
    {
        if (IsListing) return await RunAsync(run);

        RequireTaskRoleKept(run.Settings.Consent);
        var secrets = (await run.ClusterAsync()).Secrets;
        return StageOutcome.Planned(Name, $"would {(KeystoreRemove ? "remove" : "write")} {ParameterIn(secrets.Names)}").Warn(Warnings());
    }

    public override async Task<StageOutcome> RunAsync(CommandRun run) =>
        IsListing ? await KeystoreListing.ShowAsync(Name, Kind, run) : (await ChangeAsync(run)).Warn(Warnings());

    private IEnumerable<string> Warnings()
    {
        if (KeystoreRemove || Kind == ImageKind.Kibana) yield break;

        if (!SecretSettings.IsSecureSetting(KeystoreSetting!))
            yield return $"Quorum does not know {KeystoreSetting} as a secure setting; "
                + "check the name, because a node does not start with an unknown setting";
    }

    private void RequireTaskRoleKept(Consent consent)
    {
        var isDefaultCredential =
            KeystoreSetting is "s3.client.default.access_key" or "s3.client.default.secret_key" or "s3.client.default.session_token";
        if (!isDefaultCredential || KeystoreRemove || consent.AllowsThisRun(DefaultClientConsent)) return;

        throw new StageException(
            "Nothing was stored, because credentials for the S3 client \"default\" replace the task role. "
                + "Quorum's snapshots would fail unless these credentials can access Quorum's buckets.",
            $"to access a bucket of your own, use another client name, such as s3.client.other{Path.GetExtension(KeystoreSetting)}\n"
                + $"to take all snapshots with these credentials: {consent.CommandWithAllow([DefaultClientConsent])}");
    }

    private async Task<StageOutcome> ChangeAsync(CommandRun run)
    {
        RequireTaskRoleKept(run.Settings.Consent);
        var cluster = await run.ClusterAsync();
        var (store, names) = (cluster.Secrets.Store, cluster.Secrets.Names);
        var removals = new KeystoreRemovals(store, names);
        var parameter = ParameterIn(names);
        var newValue = KeystoreRemove ? null : await ValueAsync(store, parameter, run.Cancellation);

        var stored = await store.ReadAsync(parameter, run.Cancellation);
        var isRemoved = await removals.IsRemovedAsync(parameter, run.Cancellation);
        if (isRemoved && newValue is null) return StageOutcome.Unchanged(Name, $"{Entry} is removed already").Advising(Advice.Deploy);
        var isRolledBack = newValue is not null && await IsRolledBackAsync(run);
        if (!isRemoved && !isRolledBack && stored == newValue)
            return StageOutcome.Unchanged(Name, newValue is null ? $"{Entry} is not stored" : $"{Entry} has this value already");

        var summary = newValue is null ? await RemoveAsync() : await StoreAsync(newValue);
        if (isRolledBack) await run.Context.Journal.AcceptSecretAsync(KeystoreSetting!, run.Cancellation);

        var outcome = StageOutcome.Changed(Name, summary, ("Parameter", parameter));
        var pairedKey = PairedKeyOf(parameter);
        var lacksPairedKey = pairedKey is not null && await IsAbsentAsync(pairedKey);
        if (pairedKey is null || lacksPairedKey == KeystoreRemove) return outcome.Advising(Advice.Deploy);

        var verb = KeystoreRemove ? "remove" : "store";
        return outcome.Warn($"a node does not start with only one of access_key and secret_key: {verb} {Path.GetFileName(pairedKey)} too");

        async Task<string> RemoveAsync() => await new KeystoreCleanup(cluster).RemoveAsync(parameter, run.Cancellation)
            ? $"removed {Entry}"
            : $"removed {Entry}; the next deployment restarts the tasks to apply this, and then deletes the value from SSM";

        async Task<string> StoreAsync(string value)
        {
            await removals.ForgetAsync(parameter, run.Cancellation);

            // Avoid an unneeded write: it creates a new parameter version, which makes the next deployment restart every node.
            if (value == stored && isRemoved) return $"cancelled the removal of {Entry}";

            await store.WriteSecretAsync(parameter, value, overwrite: true, run.Cancellation);
            return $"stored {Entry}; the next deployment restarts the tasks to apply it";
        }

        async Task<bool> IsAbsentAsync(string name) =>
            await store.ReadAsync(name, run.Cancellation) is null || await removals.IsRemovedAsync(name, run.Cancellation);
    }

    private async Task<string> ValueAsync(SecretStore store, string parameter, CancellationToken cancellation)
    {
        if (KeystoreVersion is null) return Content!;

        return await store.ReadAsync($"{parameter}:{KeystoreVersion}", cancellation) ?? throw new StageException(
            $"Nothing was stored, because {parameter} has no version {KeystoreVersion}. "
                + "SSM keeps only the last 100 versions, and deleting a parameter deletes all its versions.",
            $"store the value from a file: {Advice.Docs("keystore")}");
    }

    /// <summary>Returns true if the setting is withheld from the nodes because its deployment was rolled back.</summary>
    private async Task<bool> IsRolledBackAsync(CommandRun run)
    {
        var deployed = await run.Context.Deployed.ReadAsync(run.Cancellation);
        return Kind == ImageKind.Elasticsearch && deployed.RejectedSecrets?.GetValueOrDefault(KeystoreSetting!) > 0;
    }

    /// <summary>Returns the secret_key parameter for an S3 client's access_key and vice versa, or null for other settings.</summary>
    private static string? PairedKeyOf(string parameter) => Path.GetExtension(parameter) switch
    {
        _ when !parameter.Contains("/s3.client.", StringComparison.Ordinal) => null,
        ".access_key" => Path.ChangeExtension(parameter, "secret_key"),
        ".secret_key" => Path.ChangeExtension(parameter, "access_key"),
        _ => null,
    };

    private string ParameterIn(SecretNames names) => $"{names.Path}/{Kind.KeystorePath}/{KeystoreSetting}";

    private string? SettingError()
    {
        if (IsListing) return null;
        if (KeystoreSetting is null || !SettingName().IsMatch(KeystoreSetting) || !(KeystoreRemove || KeystoreSetting.Contains('.')))
            return "expected the name of a secure setting, e.g. s3.client.other.secret_key";
        if (KeystoreRemove && Kind == ImageKind.Kibana) return null;
        if (Kind == ImageKind.Kibana) return KibanaSettings.WhyReserved(KeystoreSetting);
        if (SecureSettings.IsQuorums(KeystoreSetting)) return "Quorum manages this setting itself";

        return KeystoreRemove ? null : SecretSettings.WhyNotForTheKeystore(KeystoreSetting);
    }

    private string? VersionError() => KeystoreVersion switch
    {
        null => null,
        _ when KeystoreRemove => "cannot be combined with --keystore-remove",
        [not '0', ..] and { Length: < 10 } when KeystoreVersion.All(char.IsAsciiDigit) => null,
        _ => "expected the number of an earlier version of the setting, e.g. 1",
    };

    private string? FileError()
    {
        if (IsListing) return null;
        if (KeystoreVersion is not null) return KeystoreFile is null ? null : "cannot be combined with --keystore-version";
        if (KeystoreRemove) return KeystoreFile is null ? null : "cannot be combined with --keystore-remove";
        if (KeystoreFile is null || !File.Exists(Path.Combine(Root, KeystoreFile)))
            return "expected the path of a file that holds the value";

        try
        {
            return WhyNotStorable(Content);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return "the file cannot be read; check its permissions";
        }
    }

    private static string? WhyNotStorable(string? text) => text switch
    {
        null => $"the file is too large, because SSM stores up to {MaxBytes >> 10} KiB; check that it contains only the setting's value",
        _ when TextFile.FirstGarbledLine(text) is { } line =>
            $"the file is binary, or line {line} is not UTF-8; SSM stores only text, so save it as UTF-8, in a form such as PEM or JSON",
        _ when string.IsNullOrWhiteSpace(text) => "the file is empty; check the command that wrote it",
        _ when text.TrimEnd('\r', '\n') is var value && !value.Contains('\n') && TypedText.Trim(value) != value =>
            "the value begins or ends with a space or an invisible character, which echo VALUE > FILE adds in the Command Prompt; "
                + "delete it in an editor",
        _ => null,
    };

    [GeneratedRegex(@"^[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*\z")]
    private static partial Regex SettingName();
}
