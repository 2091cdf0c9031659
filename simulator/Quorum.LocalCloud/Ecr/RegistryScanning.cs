using System.Text.Json;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Oci;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ecr;

/// <summary>Simulates image scanning by ECR (basic) or Amazon Inspector (enhanced). Neither mode finds real vulnerabilities.</summary>
internal sealed class RegistryScanning(World world) : IStatePart
{
    private static readonly TimeSpan InspectorScanDuration = TimeSpan.FromSeconds(5);
    private bool _isEnhanced;

    public string Name => "scanning";

    /// <summary>The permissions needed to read scan findings, in addition to the ECR permission.</summary>
    public IReadOnlyList<Right> RequiredPermissions =>
        _isEnhanced ? [new("inspector2:ListCoverage", Right.Any), new("inspector2:ListFindings", Right.Any)] : [];

    public object Configure(AwsRequest request)
    {
        request.Refuse("ValidationException", "rules");
        var scanType = request.Text("scanType") ?? "BASIC";
        if (scanType is not ("BASIC" or "ENHANCED")) throw new AwsException("ValidationException", "scanType must be BASIC or ENHANCED.");
        _isEnhanced = scanType == "ENHANCED";
        world.State.Changed(Name);
        return new { registryScanningConfiguration = new { scanType } };
    }

    public object Findings(ImageScan scan)
    {
        object[] none = [];
        if (!_isEnhanced) return new { imageScanCompletedAt = scan.At, findings = none, findingSeverityCounts = new { } };
        return world.UtcNow - scan.At < InspectorScanDuration
            ? new { findings = none }
            : new { imageScanCompletedAt = scan.At, enhancedFindings = new[] { new { title = "An example", severity = "UNTRIAGED" } } };
    }

    public void Write(Utf8JsonWriter writer) => writer.WriteBooleanValue(_isEnhanced);

    public void Read(JsonElement json) => _isEnhanced = json.GetBoolean();
}
