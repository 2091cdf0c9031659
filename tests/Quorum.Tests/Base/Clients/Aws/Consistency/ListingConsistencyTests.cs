using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SimpleSystemsManagement.Model;
using Quorum.Base.Clients.Aws.Consistency;

namespace Quorum.Tests.Base.Clients.Aws.Consistency;

public sealed class ListingConsistencyTests
{
    private const string Value = "new";

    private readonly KnownParameters _known = new(new ManualClock());

    [Theory]
    [InlineData("/q/logins/shop", false, true)]
    [InlineData("/q/logins/shop/key", true, true)]
    [InlineData("/q/logins/shop/key", false, false)]
    [InlineData("/q/logins-2/shop", true, false)]
    public async Task Listing_IsReadToItsEndOnlyIfItMustShowAChange(string changedName, bool isRecursive, bool isReadToItsEnd)
    {
        await RecordWriteAsync(changedName);

        var listing = await ListAsync(changedName, isRecursive);

        Assert.Equal(isReadToItsEnd, listing.NextToken is null);
    }

    [Fact]
    public async Task Listing_OfParametersThatWereOnlyRead_KeepsItsPages()
    {
        const string name = "/q/logins/shop";
        _known.RecordRead(ParameterNamed(name));

        var listing = await ListAsync(name, isRecursive: true);

        Assert.NotNull(listing.NextToken);
    }

    [Fact]
    public async Task Read_ThatIsRefusedAfterAWrite_IsNotRepeatedAsStale()
    {
        const string name = "/q/logins/shop";
        await RecordWriteAsync(name);
        var refusal = new AmazonServiceException("access denied");
        var reads = 0;

        var read = new ConsistentReads(_known, default).GetAsync(new GetParameterRequest { Name = name }, (_, _) =>
            ++reads == 1 ? throw refusal : Task.FromResult(new GetParameterResponse { Parameter = ParameterNamed(name) }));

        Assert.Same(refusal, await Assert.ThrowsAsync<AmazonServiceException>(() => read));
    }

    private static Parameter ParameterNamed(string name) => new() { Name = name, Value = Value, Version = 1, Type = "String" };

    /// <summary>The listing has two pages, and the parameter is on the second.</summary>
    private Task<GetParametersByPathResponse> ListAsync(string name, bool isRecursive)
    {
        var first = new GetParametersByPathRequest { Path = "/q/logins", Recursive = isRecursive };
        return new ConsistentReads(_known, default).ListAsync(first, (request, _) => Task.FromResult(Page(request.NextToken)));

        GetParametersByPathResponse Page(string? token) =>
            token is null ? new() { Parameters = [], NextToken = "next" } : new() { Parameters = [ParameterNamed(name)] };
    }

    private async Task RecordWriteAsync(string name)
    {
        var recorder = _known.NewRecorder();
        recorder.InnerHandler = new AcceptingHandler();
        var request = new RequestContext(false) { OriginalRequest = new PutParameterRequest { Name = name, Value = Value } };
        await recorder.InvokeAsync<PutParameterResponse>(new Amazon.Runtime.Internal.ExecutionContext(request, null));
    }

    private sealed class AcceptingHandler : PipelineHandler
    {
        public override Task<T> InvokeAsync<T>(IExecutionContext executionContext) =>
            Task.FromResult((T)(object)new PutParameterResponse { Version = 1 });
    }
}
