using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Cluster.Records;
using Quorum.Base.Cluster.Security;
using static Quorum.Testing.GuaranteeViolatedException;

namespace Quorum.Scenarios.EndToEnd;

/// <summary>
/// Records the initial state of a cluster, its checkout and its SSM parameters, so that they can be reset for the next test.
/// </summary>
internal sealed class BaselineState(Lab lab)
{
    private static readonly TimeSpan TimeLimit = TimeSpan.FromMinutes(4);

    /// <summary>SSM allows the name of a deleted parameter to be reused only after 30 seconds.</summary>
    private static readonly TimeSpan NameReuseDelay = TimeSpan.FromSeconds(31);

    private readonly BaselineContent _content = new(lab);
    private Dictionary<string, byte[]> _files = [];
    private Dictionary<string, Parameter> _parameters = [];
    private string[] _slots = [];
    private string _revisions = "";

    private string LockName => $"{lab.Settings.ParameterPath}/roll/lock";

    public async Task CaptureAsync()
    {
        if (lab.IsReal) await lab.RequireRealNodesAsync();
        await lab.UntilAsync(Lab.IsGreenAndComplete);
        _files = Files().ToDictionary(file => file, File.ReadAllBytes);
        _parameters = await ParametersAsync();
        _slots = [.. Lab.Slots(await lab.StatusAsync()).Select(slot => slot.Name)];
        _revisions = await RevisionsAsync();
        await _content.CaptureAsync();
    }

    /// <param name="previousTestFailed">True if the previous test failed, so an unfinished command may have left a record in SSM.</param>
    /// <returns>The reason why the cluster cannot be reused, or null if the reset succeeded.</returns>
    public async Task<string?> ResetAsync(bool previousTestFailed, bool keepsStreams)
    {
        lab.BeginScenario(TimeLimit);
        try
        {
            Require(lab.Profile == Lab.DefaultProfile, "the last day went on with another profile");
            var volumeSize = lab.Settings.VolumeSizeGiB;
            ResetFiles();
            Require(lab.Settings.VolumeSizeGiB == volumeSize, "the last day enlarged the volumes");
            Require(lab.IsUp, "the embedded AWS was down");
            Require(await RevisionsAsync() == _revisions, "the last day deployed other revisions");
            await ResetParametersAsync(previousTestFailed);
            lab.DeleteDetachedVolumes();
            await lab.StartSlotsAsync(_slots);
            await lab.UntilAsync(status => Lab.Slots(status).All(slot => slot.InCluster));
            await _content.ResetAsync(keepsStreams);
            await lab.UntilAsync(Lab.IsGreenAndComplete);
            var advice = PrintedAdvice.First((await lab.MustAsync("Status")).Output);
            Require(advice is null, $"Status still advised: {advice?.Line.Trim()}");
            return null;
        }
        catch (Exception failure)
        {
            return failure is OperationCanceledException ? "it did not settle again" : failure.Message.Split('\n')[0];
        }
    }

    private List<string> Files()
    {
        var temporary = lab.PathOf(".nuke/temp");

        // Skip symbolic links, because the links in infra/ point into the real repository.
        var skipLinks = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = Directory.EnumerateFiles(lab.Root, "*", skipLinks);
        return [.. files.Where(file => !file.StartsWith(temporary, StringComparison.Ordinal))];
    }

    private void ResetFiles()
    {
        foreach (var file in Files().Except(_files.Keys)) File.Delete(file);
        foreach (var (file, bytes) in _files)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.WriteAllBytes(file, bytes);
        }

        var declarations = new DirectoryInfo(lab.PathOf("cluster"));
        var isEmpty = declarations.Exists && declarations.GetFiles("*", SearchOption.AllDirectories) is [];
        if (isEmpty) declarations.Delete(recursive: true);
    }

    private Task<string> RevisionsAsync() => lab.OnClusterAsync(async cluster =>
    {
        var observed = await cluster.ObserveAsync(lab.Cancellation);
        return string.Join(' ', observed.Ecs.Slots.Select(slot => slot.TaskDefinition).Order(StringComparer.Ordinal));
    });

    private async Task<Dictionary<string, Parameter>> ParametersAsync()
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        var request = new GetParametersByPathRequest { Path = "/", Recursive = true, WithDecryption = true };
        var parameters = new List<Parameter>();
        do
        {
            var page = await aws.Ssm.GetParametersByPathAsync(request, lab.Cancellation);
            parameters.AddRange(page.Parameters ?? []);
            request.NextToken = page.NextToken;
        }
        while (request.NextToken is not null);

        return parameters.Where(each => each.Name != LockName).ToDictionary(each => each.Name);
    }

    private async Task ResetParametersAsync(bool previousTestFailed)
    {
        using var aws = new AwsClients(lab.Settings, lab.Clock);
        await new SsmLock(new(aws.Ssm, lab.Settings.ParameterPath)).ForceReleaseAsync(lab.Cancellation);

        var current = await ParametersAsync();
        var uuidName = TaskSecrets.BootstrappedParameter(lab.Settings.ParameterPath);
        var isOtherCluster = current.TryGetValue(uuidName, out var currentUuid) && currentUuid.Value != _parameters[uuidName].Value;
        Require(!isOtherCluster, "the last day formed another cluster");

        foreach (var (name, baseline) in _parameters)
        {
            if (current.GetValueOrDefault(name)?.Value == baseline.Value) continue;

            Require(baseline.Type != ParameterType.SecureString, $"the last day changed the secret {name}");
            var restoreRequest = new PutParameterRequest
            {
                Name = name,
                Value = baseline.Value,
                Type = baseline.Type,
                Overwrite = true,
            };
            await aws.Ssm.PutParameterAsync(restoreRequest, lab.Cancellation);
        }

        var added = current.Keys.Except(_parameters.Keys).ToList();
        if (!previousTestFailed || added is []) return;

        foreach (var name in added) await aws.Ssm.DeleteParameterAsync(new() { Name = name }, lab.Cancellation);
        await lab.Clock.Delay(NameReuseDelay, lab.Cancellation);
    }
}
