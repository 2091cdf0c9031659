using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Base.Clients.Aws;

internal static class SsmParameters
{
    /// <param name="name">The parameter name. Append <c>:N</c> to read version N.</param>
    /// <returns>Null if the parameter or the version does not exist.</returns>
    public static async Task<Parameter?> FindAsync(this IAmazonSimpleSystemsManagement ssm, string name, CancellationToken cancellation)
    {
        try
        {
            var response = await AwsFailures.Classify(
                $"ssm:GetParameter {name}", () => ssm.GetParameterAsync(new() { Name = name }, cancellation), cancellation);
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
        try
        {
            var request = new PutParameterRequest { Name = name, Value = value, Type = ParameterType.String, Overwrite = overwrite };
            var response = await AwsFailures.Classify(
                $"ssm:PutParameter {name}", () => ssm.PutParameterAsync(request, cancellation), cancellation);
            return response.Version;
        }
        catch (Exception e) when (!overwrite && e.InnerException is ParameterAlreadyExistsException)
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
            await ssm.DeleteParameterAsync(new DeleteParameterRequest { Name = name }, cancellation);
            return true;
        }
        catch (ParameterNotFoundException)
        {
            return false;
        }
    }
}
