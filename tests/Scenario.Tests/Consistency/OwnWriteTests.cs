using Quorum.Aws;
using Quorum.Foundation;
using Quorum.Running;
using Quorum.Secrets;

namespace Quorum.Scenarios.Consistency;

/// <summary>A run reads what it has written to SSM, and still sees what other runs write afterwards.</summary>
public sealed class OwnWriteTests : LabScenario, IDisposable
{
    private const string Path = "/test", Name = $"{Path}/value";

    private AwsClients Own => field ??= new(Lab.Settings);

    private AwsClients Other => field ??= new(Lab.Settings);

    public void Dispose()
    {
        Own.Dispose();
        Other.Dispose();
    }

    /// <summary>Each character is a value to write, and a dash is a deletion.</summary>
    [Theory]
    [InlineData("", "b", "b", 1)]
    [InlineData("a", "b", "b", 2)]
    [InlineData("a", "bc", "c", 3)]
    [InlineData("a", "-", null, 0)]
    [InlineData("a", "-b", "b", 1)]
    [InlineData("aaa", "-b", "b", 1)]
    [InlineData("", "ab-c", "c", 1)]
    public async Task Reads_OfEveryKindAfterOwnWrites_ReturnTheLastWrite(string before, string writes, string? value, long version)
    {
        await ChangeAsync(Other, before);
        await PassAMinuteAsync();
        Own.Facts.IsCaching = true;
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await ChangeAsync(Own, writes);

        var single = ReadAsync(Own);
        var batch = new RecordStore(Own.Ssm, "").ReadAllAsync([Name], Lab.Cancellation);
        var listing = StoreOf(Own).VersionsAsync(Path, Lab.Cancellation);

        Assert.Equal(value, await single);
        Assert.Equal(value, Assert.Single(await batch));
        Assert.Equal(version, (await listing).GetValueOrDefault(Name));
    }

    [Fact]
    public async Task Listing_WithANewSecretOnItsSecondPage_HasThatSecret()
    {
        for (var number = 0; number < 12; number++) await StoreOf(Other).WriteAsync($"{Path}/{number}", "a", false, Lab.Cancellation);
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await StoreOf(Own).WriteSecretAsync(Name, "a secret", overwrite: false, Lab.Cancellation);
        await StoreOf(Own).WriteSecretAsync($"{Path}-2/value", "a secret", overwrite: false, Lab.Cancellation);

        Assert.Equal(13, (await StoreOf(Own).NamesAsync(Path, Lab.Cancellation)).Count);
    }

    [Theory]
    [InlineData("", "b")]
    [InlineData("a", "b")]
    [InlineData("a", "-")]
    public async Task Read_WhenSsmDoesNotCatchUp_FailsOnlyForTheWriter(string before, string writes)
    {
        await ChangeAsync(Other, before);
        await PassAMinuteAsync();
        StaleSsm.Begin(Lab, TimeSpan.FromHours(1));
        await ChangeAsync(Own, writes);

        var failure = await Assert.ThrowsAsync<StageException>(() => ReadAsync(Own));

        Assert.Contains($"SSM does not show this run's change to {Name}", failure.Message);
        Assert.Equal(before, await ReadAsync(Other) ?? "");
    }

    [Theory]
    [InlineData("a", "b", "b")]
    [InlineData("a", "-", null)]
    [InlineData("a", "-b", "b")]
    [InlineData("aa", "-b", "b")]
    [InlineData("a-", "b", "b")]
    public async Task Read_AfterALaterChangeByAnotherRun_ReturnsThatChange(string own, string later, string? value)
    {
        await ChangeAsync(Own, own);
        await ReadAsync(Own);
        await PassAMinuteAsync();

        await ChangeAsync(Other, later);

        Assert.Equal(value, await ReadAsync(Own));
    }

    [Fact]
    public async Task Read_AfterACreateThatFoundTheNameTaken_WaitsForTheValue()
    {
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await ChangeAsync(Other, "a");

        Assert.False(await StoreOf(Own).WriteAsync(Name, "b", overwrite: false, Lab.Cancellation));
        Assert.Equal("a", await ReadAsync(Own));
    }

    private static SecretStore StoreOf(AwsClients run) => new(run.Ssm, new());

    private Task<string?> ReadAsync(AwsClients run) => StoreOf(run).ReadAsync(Name, Lab.Cancellation);

    private Task PassAMinuteAsync() => Lab.Clock.Delay(TimeSpan.FromMinutes(1), Lab.Cancellation);

    private async Task ChangeAsync(AwsClients run, string writes)
    {
        foreach (var write in writes)
        {
            if (write == '-') await StoreOf(run).DeleteAsync(Name, Lab.Cancellation);
            else await StoreOf(run).WriteAsync(Name, $"{write}", overwrite: true, Lab.Cancellation);

            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(600), Lab.Cancellation);
        }
    }
}
