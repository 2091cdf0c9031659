using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Sharing;

namespace Quorum.Base.Clients.Aws;

/// <summary>Reads and writes SSM parameters. Failures are translated by <see cref="AwsFailures.Classify"/>.</summary>
internal static class SsmParameters
{
    private const int MaxNamesPerCall = 10;

    /// <returns>The parameters in the order of the names, with null for one that does not exist.</returns>
    public static async Task<List<Parameter?>> FindAllAsync(
        this IAmazonSimpleSystemsManagement ssm, IEnumerable<string> names, bool decrypts, CancellationToken cancellation)
    {
        var batches = await Concurrently.SelectAsync(names.Chunk(MaxNamesPerCall), async batch =>
        {
            var request = new GetParametersRequest { Names = [.. batch], WithDecryption = decrypts };
            var response = await AwsFailures.Classify(
                $"ssm:GetParameters {batch[0]}", () => ssm.GetParametersAsync(request, cancellation), cancellation);
            return batch.Select(name => response.Parameters?.Find(found => name == found.Name || name == $"{found.Name}:{found.Version}"));
        }, cancellation);
        return [.. batches.SelectMany(batch => batch)];
    }

    /// <param name="name">The parameter name. Append <c>:N</c> to read version N.</param>
    /// <param name="decrypts">Null leaves the option out of the request, which then equals other reads of the same parameter.</param>
    /// <returns>Null if the parameter or the version does not exist.</returns>
    public static async Task<Parameter?> FindAsync(
        this IAmazonSimpleSystemsManagement ssm, string name, CancellationToken cancellation, bool? decrypts = null)
    {
        try
        {
            var request = new GetParameterRequest { Name = name, WithDecryption = decrypts };
            var response = await AwsFailures.Classify(
                $"ssm:GetParameter {name}", () => ssm.GetParameterAsync(request, cancellation), cancellation);
            return response.Parameter;
        }
        catch (Exception e) when (e.InnerException is ParameterNotFoundException or ParameterVersionNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes a plain, unencrypted parameter.</summary>
    /// <returns>The parameter's new version, or null if it already exists and must not be overwritten.</returns>
    public static async Task<long?> WriteAsync(
        this IAmazonSimpleSystemsManagement ssm, string name, string value, bool overwrite, CancellationToken cancellation)
    {
        var request = new PutParameterRequest { Name = name, Value = value, Type = ParameterType.String, Overwrite = overwrite };
        return (await ssm.PutAsync(request, cancellation))?.Version;
    }

    /// <returns>Null if the parameter already exists and must not be overwritten.</returns>
    public static async Task<PutParameterResponse?> PutAsync(
        this IAmazonSimpleSystemsManagement ssm, PutParameterRequest request, CancellationToken cancellation)
    {
        try
        {
            return await AwsFailures.Classify(
                $"ssm:PutParameter {request.Name}", () => ssm.PutParameterAsync(request, cancellation), cancellation);
        }
        catch (Exception e) when (request.Overwrite != true && e.InnerException is ParameterAlreadyExistsException)
        {
            return null;
        }
    }

    /// <returns>False if the parameter did not exist. This is not an error, because an earlier attempt whose response was lost may have
    /// deleted it.</returns>
    public static async Task<bool> DeleteIfPresentAsync(
        this IAmazonSimpleSystemsManagement ssm, string name, CancellationToken cancellation)
    {
        try
        {
            await AwsFailures.Classify(
                $"ssm:DeleteParameter {name}", () => ssm.DeleteParameterAsync(new() { Name = name }, cancellation), cancellation);
            return true;
        }
        catch (Exception e) when (e.InnerException is ParameterNotFoundException)
        {
            return false;
        }
    }
}
