using Amazon.Runtime;
using Amazon.SimpleSystemsManagement;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws;
using Quorum.Base.Input.Settings;
using Quorum.Foundation;
using Quorum.Infra.Config;

namespace Quorum.Base.Stack.Pinning;

/// <summary>
/// PinAmi: asks AWS which ECS-optimised image it recommends for the slots now, and writes it into <see cref="AmiLock.FileName"/>.
/// </summary>
internal sealed class AmiPinner(IAmazonSimpleSystemsManagement ssm, IClock clock)
{
    public const string Stage = "PinAmi";

    private const string ByHand =
        $"set \"amiId\": \"ami-…\" in {InfraOptions.Parameter}, using an ECS-optimized Amazon Linux 2023 AMI in the cluster's region";

    /// <param name="write">False in a dry run: only says what would be written.</param>
    /// <exception cref="StageException">
    /// AWS has no such parameter or refuses it, or the file cannot be used; the file is unchanged.
    /// </exception>
    public async Task<StageOutcome> RunAsync(QuorumSettings settings, CancellationToken cancellation, bool write = true)
    {
        var started = clock.Now;
        // Bad input is reported before AWS is asked.
        var architecture = AmiLock.ArchitectureOf(settings.Infra.AmiInstanceType)
            ?? throw new InputException([new("SlotInstanceType", settings.InstanceType, InstanceTypes.Instead(settings.InstanceType))]);
        var chosen = settings.Infra.AmiId;
        var pinned = AmiLock.PinFor(settings);
        var before = pinned?.Ami;

        var ami = await RecommendedAsync(settings.Region, architecture == "arm64", cancellation);
        var bastionAmi = AmiLock.BastionNeedsItsOwn(settings.Infra)
            ? await RecommendedAsync(settings.Region, architecture != "arm64", cancellation)
            : null;

        (string, string)[] facts =
            [
                ("ami", ami),
                ("before", before ?? "none"),
                ("region", settings.Region),
                ("architecture", architecture),
                ("file", AmiLock.FileName),
            ];

        var note = chosen == "" ? "" : $"; {InfraOptions.Parameter} sets \"amiId\": \"{chosen}\", which is used instead";
        var changes = new List<string>();
        if (before != ami) changes.Add($"{ami} instead of {before ?? "none"}");
        if (bastionAmi is not null && pinned?.BastionAmi != bastionAmi) changes.Add($"{bastionAmi} for the bastion");
        if (changes.Count == 0) return StageOutcome.Unchanged(Stage, $"the recommended AMI {ami} is already pinned{note}", facts);
        var change = $"{string.Join(" and ", changes)} into {AmiLock.FileName}";
        if (!write) return StageOutcome.Planned(Stage, $"would write {change}{note}", facts);
        var pin = new PinnedAmi(settings.Region, architecture, ami, $"{started:yyyy-MM-dd}") { BastionAmi = bastionAmi };
        AmiLock.Write(settings.Root, settings.Profile, pin);
        // The embedded AWS's AMI means nothing to anybody else.
        var next = settings.Cloud == CloudKind.Local ? "" : "; commit it";
        return StageOutcome.Changed(Stage, $"wrote {change}{next}{note}", facts);
    }

    private async Task<string> RecommendedAsync(string region, bool arm, CancellationToken cancellation)
    {
        var name = EcsAmi.Parameter(arm);
        try
        {
            var answer = await ssm.GetParameterAsync(new GetParameterRequest { Name = name }, cancellation);
            return EcsAmi.IsId(answer.Parameter.Value) ? answer.Parameter.Value
                : throw new StageException(
                    $"The parameter {name} in {region} contains \"{answer.Parameter.Value}\", which is not an AMI id.", ByHand);
        }
        catch (ParameterNotFoundException error)
        {
            throw new StageException($"There is no parameter {name} in {region}.", $"check DeployRegion; if it is right, {ByHand}", error);
        }
        // The pipeline reports lost connections and throttling, as for every stage.
        catch (AmazonServiceException error) when (!AwsFailures.IsTransient(error))
        {
            throw new StageException(
                $"AWS refused to read the parameter {name} in {region}: {error.ErrorCode}: {error.Message}",
                $"grant your role ssm:GetParameter on {EcsAmi.ParameterArn(region, arm)}, then run {Advice.To("PinAmi")}\n"
                    + $"or, if a GitHub workflow got this error, have an administrator update its IAM role with {Advice.ProvisionInfra}",
                error);
        }
    }
}
