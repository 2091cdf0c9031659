using System.Text.Json;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Graph;
using Quorum.Foundation;

namespace Quorum.Base.Stack.Engines;

/// <summary>Lists, creates, updates and deletes resources in the embedded AWS, as Pulumi's AWS provider does in a real account.</summary>
internal sealed class EmbeddedAccount(QuorumSettings settings, HttpClient http) : IDisposable
{
    public Task<Report> ReadReportAsync(CancellationToken cancellation) => RequestAsync<Report>("apply", null, cancellation);

    public Task<Listing> ListAsync(CancellationToken cancellation) => RequestAsync<Listing>("resources", null, cancellation);

    /// <summary>
    /// Registers the stack's existing resources with the embedded AWS. This is needed after an upgrade, because versions 4 and earlier of
    /// the embedded AWS's state format had no list of resources.
    /// </summary>
    public Task RegisterResourcesAsync(IEnumerable<GraphResource> resources, CancellationToken cancellation) =>
        RequestAsync<Report>("resources/learn", resources, cancellation);

    /// <summary>Sends one create, update or delete. It cannot be cancelled, because its result would then be unknown.</summary>
    public Task<CallResult> CallAsync(PendingOperation operation)
    {
        var verb = operation.Kind switch { PendingOperation.Creating => "create", PendingOperation.Deleting => "delete", _ => "update" };
        var path = $"resources/{verb}/{Uri.EscapeDataString(operation.Resource.Name)}";
        return RequestAsync<CallResult>(path, [operation.Resource], CancellationToken.None, operation.Resource.Urn);
    }

    public void Dispose() => http.Dispose();

    private async Task<T> RequestAsync<T>(
        string path, IEnumerable<GraphResource>? resources, CancellationToken cancellation, string? urn = null)
    {
        var url = new Uri($"{settings.LocalEndpoint}/_quorum/{path}");
        try
        {
            using var response = resources is null
                ? await http.GetAsync(url, cancellation)
                : await http.PostAsJsonAsync(url, new { config = new { settings.Region }, resources }, cancellation);
            if (response.IsSuccessStatusCode) return (await response.Content.ReadFromJsonAsync<T>(cancellation))!;

            var refusal = await response.Content.ReadFromJsonAsync<Refusal>(cancellation);
            throw new RefusedCallException(urn, refusal?.Message ?? $"HTTP {(int)response.StatusCode}");
        }
        catch (Exception failure) when (failure is HttpRequestException or JsonException)
        {
            throw new StackException(
                $"The embedded AWS does not respond at {settings.LocalEndpoint}: {failure.Message}", Advice.To("LocalUp"), failure);
        }
    }

    /// <param name="NoLocalMeaning">The resources that have no effect on the embedded AWS and are only recorded.</param>
    /// <param name="Balancer">The load balancer's address.</param>
    public sealed record Report(RecordedOnly[] NoLocalMeaning, SlotInstance[] Instances, string? Balancer)
    {
        /// <summary>Returns the stack's outputs with the local addresses of the slots and the load balancer filled in.</summary>
        public InfraOutputs WithLocalAddresses(InfraOutputs outputs)
        {
            var addresses = Instances.ToDictionary(each => each.Slot, each => each.Address);
            var slots = outputs.Slots.Select(slot => slot with { Address = addresses.GetValueOrDefault(slot.Name) });
            return outputs with { Slots = [.. slots], BalancerAddress = Balancer };
        }
    }

    public sealed record RecordedOnly(string Type, int Count);

    public sealed record SlotInstance(string Slot, string Address);

    /// <param name="IsOfARelease">True if the AWS emulator's state is from an older Quorum release, which kept no list of resources. Call
    /// <see cref="RegisterResourcesAsync"/> to fill the list from the Pulumi stack.</param>
    public sealed record Listing(bool IsOfARelease, Entry[] Resources)
    {
        /// <summary>The error for each type that a policy forbids reading. Such a read fails even if the resource does not exist.</summary>
        public Dictionary<string, string> DeniedReads { get; init; } = [];
    }

    /// <param name="Outputs">The values of a new resource, if they differ from its inputs.</param>
    public sealed record CallResult(JsonElement? Outputs);

    /// <param name="AwsId">The id that AWS assigned, or null if the id is derived from the name.</param>
    /// <param name="ReadError">The reason why a refresh of the resource fails, or null if the resource can be read.</param>
    public sealed record Entry(GraphResource Resource, bool IsIntact, string? AwsId, string? ReadError);

    private sealed record Refusal(string? Message);
}

/// <summary>The embedded AWS responded to a call with an error.</summary>
internal sealed class RefusedCallException(string? urn, string reason) : StackException(
    $"The embedded AWS refused {(urn is null ? "" : "an operation on resource ")}{Cause(urn ?? "a call", reason)}", RemedyFor([reason]))
{
    public string? Urn => urn;

    public string Reason => reason;

    public override bool IsAbout(GraphResource resource) => resource.Urn == Urn;
}
