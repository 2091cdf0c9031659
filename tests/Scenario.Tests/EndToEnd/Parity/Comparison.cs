using System.Collections.Concurrent;
using System.Text.Json.Nodes;

namespace Quorum.Scenarios.EndToEnd.Parity;

internal enum ParityVerdict
{
    Same,

    /// <summary>The simulator reports that it does not support the request. This is acceptable, because it misleads nobody.</summary>
    Unsupported,

    /// <summary>The request works on the simulator, but fails or returns less on a real node.</summary>
    MoreLenient,

    /// <summary>The simulator denies access, returns 404 or omits an index where a real node does not.</summary>
    Misleading,

    /// <summary>The responses differ in another way, such as the status, the denied action or the required privileges.</summary>
    Different,
}

internal sealed record Finding(ParityVerdict Verdict, Login Login, Request Request, NodeResponse Real, NodeResponse Simulated)
{
    public bool IsMismatch => Verdict is not (ParityVerdict.Same or ParityVerdict.Unsupported);

    public override string ToString() => $"{Verdict}: {Request} as {Login}: real {Real}; simulated {Simulated}";
}

/// <summary>Sends each request to a real and a simulated node, and records how the responses compare.</summary>
internal sealed class Comparison(RawNodeClient real, RawNodeClient simulated, Login superuser, CancellationToken cancellation)
{
    private readonly ConcurrentQueue<Finding> _findings = new();

    public IReadOnlyCollection<Finding> Findings => _findings;

    public Login Superuser => superuser;

    public async Task<Finding> CompareAsync(Login login, Request request)
    {
        var finding = await SendAsync(login, request);
        _findings.Enqueue(finding);
        return finding;
    }

    /// <summary>Sends a setup request to both clusters as the superuser, and requires success on both.</summary>
    public async Task<Finding> ArrangeAsync(Request request)
    {
        var finding = await SendAsync(superuser, request);
        GuaranteeViolatedException.Require(
            finding.Real.IsSuccess && finding.Simulated.IsSuccess, $"the trial cannot be prepared: {finding}");
        return finding;
    }

    /// <summary>Deletes a resource from both clusters, if it exists.</summary>
    public Task RemoveAsync(string target) => SendAsync(superuser, new("DELETE", target));

    private async Task<Finding> SendAsync(Login login, Request request)
    {
        var answers = await Task.WhenAll(
            real.SendAsync(request, login.RealAuthHeader, cancellation),
            simulated.SendAsync(request, login.SimulatedAuthHeader, cancellation));
        return new(Classify(request, answers[0], answers[1]), login, request, answers[0], answers[1]);
    }

    private static ParityVerdict Classify(Request request, NodeResponse real, NodeResponse simulated)
    {
        if (request.ComparesContent) return HaveSameContent(real, simulated) ? ParityVerdict.Same : ParityVerdict.Different;
        if (simulated.IsNotModelled) return ParityVerdict.Unsupported;
        if (request.FailsInAnyOrder && simulated.Status == 403 && real.Status is 403 or 404) return ParityVerdict.Same;

        if (simulated.IsSuccess && !real.IsSuccess) return ParityVerdict.MoreLenient;
        if (real.IsDenial && !simulated.IsDenial) return ParityVerdict.MoreLenient;
        if (simulated.Indices.Except(real.Indices).Any()) return ParityVerdict.MoreLenient;

        var isDeniedOr404 = simulated.IsDenial || simulated.Status == 404;
        if (simulated.Status != real.Status) return isDeniedOr404 ? ParityVerdict.Misleading : ParityVerdict.Different;
        if (real.Indices.Except(simulated.Indices).Any()) return ParityVerdict.Misleading;

        var isSameUser = JsonText(real, "username") == JsonText(simulated, "username");
        return isSameUser && real.MissingPrivilege == simulated.MissingPrivilege ? ParityVerdict.Same : ParityVerdict.Different;
    }

    private static bool HaveSameContent(NodeResponse real, NodeResponse simulated) =>
        real.Status == simulated.Status
        && real.ErrorType == simulated.ErrorType
        && (!real.IsSuccess || JsonNode.DeepEquals(real.Fields, simulated.Fields));

    private static string? JsonText(NodeResponse answer, string field) => answer.Field(field)?.ToJsonString();
}
