using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;

namespace Quorum.Clients.Aws;

internal static class SsmParameters
{
    /// <param name="name">With <c>:N</c> for an earlier version.</param>
    /// <returns>Null when there is none.</returns>
    public static async Task<Parameter?> FindAsync(this IAmazonSimpleSystemsManagement ssm, string name, CancellationToken cancellation)
    {
        try
        {
            var answer = await AwsFailures.Classify(
                $"ssm:GetParameter {name}", () => ssm.GetParameterAsync(new() { Name = name }, cancellation), cancellation);
            return answer.Parameter;
        }
        catch (Exception e) when (e.InnerException is ParameterNotFoundException or ParameterVersionNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes a parameter that is no secret.</summary>
    /// <returns>Its new version; null when it exists and may not be overwritten.</returns>
    public static async Task<long?> WriteAsync(
        this IAmazonSimpleSystemsManagement ssm, string name, string value, bool overwrite, CancellationToken cancellation)
    {
        try
        {
            var request = new PutParameterRequest { Name = name, Value = value, Type = ParameterType.String, Overwrite = overwrite };
            var answer = await AwsFailures.Classify(
                $"ssm:PutParameter {name}", () => ssm.PutParameterAsync(request, cancellation), cancellation);
            return answer.Version;
        }
        catch (Exception e) when (!overwrite && e.InnerException is ParameterAlreadyExistsException)
        {
            return null;
        }
    }

    /// <returns>False when there was none. That is fine: a repeated call whose first answer was lost finds its work done.</returns>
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
