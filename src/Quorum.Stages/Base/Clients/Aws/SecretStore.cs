using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Sharing;
using Quorum.Foundation;

namespace Quorum.Base.Clients.Aws;

/// <summary>Secrets in SSM. Every secret that is read or written is first registered for redaction.</summary>
/// <param name="keyId">KMS key of SecureStrings; null for the account's own <c>alias/aws/ssm</c>.</param>
internal sealed class SecretStore(IAmazonSimpleSystemsManagement ssm, Redaction redaction, string? keyId = null)
{
    private const int MaxByPath = 10;

    /// <summary>Null when there is no such parameter.</summary>
    public Task<string?> ReadAsync(string name, CancellationToken cancellation) => GetAsync(name, decrypts: true, cancellation);

    /// <summary>Reads a parameter that is not encrypted. The request is that of a record, so a run sends it only once.</summary>
    public Task<string?> ReadPlainAsync(string name, CancellationToken cancellation) => GetAsync(name, decrypts: null, cancellation);

    private async Task<string?> GetAsync(string name, bool? decrypts, CancellationToken cancellation)
    {
        var parameter = await Explained(() => ssm.FindAsync(name, cancellation, decrypts));
        if (parameter?.Type == ParameterType.SecureString) redaction.Add(parameter.Value);
        return parameter?.Value;
    }

    /// <returns>The values in the order of the names, with null for a parameter that does not exist.</returns>
    public async Task<List<string?>> ReadAllAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var found = await Explained(() => ssm.FindAllAsync(names, decrypts: true, cancellation));
        foreach (var secret in found.Where(parameter => parameter?.Type == ParameterType.SecureString)) redaction.Add(secret!.Value);
        return found.ConvertAll(parameter => parameter?.Value);
    }

    /// <summary>
    /// Returns all names below the folders, and those of the other names that exist. This is quicker than a listing of their common path,
    /// whose pages of ten names can only be read one after the other.
    /// </summary>
    public async Task<IReadOnlySet<string>> NamesAsync(string[] folders, IEnumerable<string> others, CancellationToken cancellation)
    {
        var listings = Concurrently.SelectAsync(folders, folder => NamesAsync(folder, cancellation), cancellation);
        var unlisted = others.Distinct().Where(name => !folders.Any(folder => name.StartsWith($"{folder}/", StringComparison.Ordinal)));
        var found = await Explained(() => ssm.FindAllAsync(unlisted, decrypts: false, cancellation));
        return (await listings).SelectMany(names => names).Concat(found.Select(each => each?.Name).OfType<string>()).ToHashSet();
    }

    /// <summary>Names below a path, at any depth.</summary>
    public async Task<IReadOnlySet<string>> NamesAsync(string path, CancellationToken cancellation) =>
        (await VersionsAsync(path, cancellation)).Keys.ToHashSet(StringComparer.Ordinal);

    /// <summary>The same with a number that each change of the value raises. Does not decrypt the values.</summary>
    public async Task<IReadOnlyDictionary<string, long>> VersionsAsync(string path, CancellationToken cancellation) =>
        (await ListAsync(path, cancellation)).ToDictionary(each => each.Key, each => each.Value.Version, StringComparer.Ordinal);

    /// <summary>The same with the time at which that version was stored.</summary>
    internal async Task<Dictionary<string, (long Version, DateTime? Stored)>> ListAsync(string path, CancellationToken cancellation)
    {
        var pages = await Explained(() => Pages.ReadAllAsync(ReadPageAsync, page => page.NextToken));
        var versions = new Dictionary<string, (long Version, DateTime? Stored)>(StringComparer.Ordinal);
        foreach (var parameter in pages.SelectMany(page => page.Parameters ?? []))
            versions[parameter.Name] = (parameter.Version ?? 0, parameter.LastModifiedDate);
        return versions;

        Task<GetParametersByPathResponse> ReadPageAsync(string? token) => AwsFailures.Classify(
            $"ssm:GetParametersByPath {path}",
            () => ssm.GetParametersByPathAsync(
                new() { Path = path, Recursive = true, WithDecryption = false, MaxResults = MaxByPath, NextToken = token }, cancellation),
            cancellation);
    }

    /// <returns>False when it already exists and must not be overwritten.</returns>
    public Task<bool> WriteSecretAsync(string name, string value, bool overwrite, CancellationToken cancellation)
    {
        redaction.Add(value);
        return PutAsync(
            new PutParameterRequest
            {
                Name = name,
                Value = value,
                Type = ParameterType.SecureString,
                KeyId = keyId,
                Overwrite = overwrite,
            },
            cancellation);
    }

    public Task<bool> WriteAsync(string name, string value, bool overwrite, CancellationToken cancellation) =>
        PutAsync(new PutParameterRequest { Name = name, Value = value, Type = ParameterType.String, Overwrite = overwrite }, cancellation);

    /// <summary>Deletes the parameter if it exists.</summary>
    public Task DeleteAsync(string name, CancellationToken cancellation) => Explained(() => ssm.DeleteIfPresentAsync(name, cancellation));

    private async Task<bool> PutAsync(PutParameterRequest request, CancellationToken cancellation)
    {
        // Standard parameters (4 KB) are free. Only a large bundle of CAs does not fit.
        request.Tier = ParameterTier.IntelligentTiering;
        return await Explained(() => ssm.PutAsync(request, cancellation)) is not null;
    }

    private static Task<T> Explained<T>(Func<Task<T>> calls) => AwsFailures.Explain(
        "Quorum could not read or write the cluster's secrets in SSM Parameter Store",
        "ssm:GetParameter, ssm:PutParameter, kms:Decrypt",
        calls);
}
