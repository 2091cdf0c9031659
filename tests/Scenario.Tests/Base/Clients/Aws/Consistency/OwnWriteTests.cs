using Quorum.Base.Clients.Aws;
using Quorum.Base.Running;
using Quorum.Foundation;

namespace Quorum.Scenarios.Base.Clients.Aws.Consistency;

/// <summary>A run reads what it has written to SSM, and still sees what other runs write afterwards.</summary>
public sealed class OwnWriteTests : LabScenario, IDisposable
{
    private const string Path = "/test", Name = $"{Path}/value";

    private AwsClients OwnClients => field ??= new(Lab.Settings, Lab.Clock);

    private AwsClients OtherClients => field ??= new(Lab.Settings, Lab.Clock);

    public void Dispose()
    {
        OwnClients.Dispose();
        OtherClients.Dispose();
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
    public async Task Reads_OfEveryKindAfterOwnWrites_ReturnTheLastWrite(string initialWrites, string writes, string? value, long version)
    {
        await ChangeAsync(OtherClients, initialWrites);
        await PassAMinuteAsync();
        OwnClients.Facts.IsCaching = true;
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await ChangeAsync(OwnClients, writes);

        var single = ReadAsync(OwnClients);
        var batch = new RecordStore(OwnClients.Ssm, "").ReadAllAsync([Name], Lab.Cancellation);
        var listing = StoreOf(OwnClients).VersionsAsync(Path, Lab.Cancellation);

        Assert.Equal(value, await single);
        Assert.Equal(value, Assert.Single(await batch));
        Assert.Equal(version, (await listing).GetValueOrDefault(Name));
    }

    [Fact]
    public async Task Listing_WithANewSecretOnItsSecondPage_HasThatSecret()
    {
        for (var number = 0; number < 12; number++)
            await StoreOf(OtherClients).WriteAsync($"{Path}/{number}", "a", false, Lab.Cancellation);
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await StoreOf(OwnClients).WriteSecretAsync(Name, "a secret", overwrite: false, Lab.Cancellation);
        await StoreOf(OwnClients).WriteSecretAsync($"{Path}-2/value", "a secret", overwrite: false, Lab.Cancellation);

        Assert.Equal(13, (await StoreOf(OwnClients).NamesAsync(Path, Lab.Cancellation)).Count);
    }

    [Theory]
    [InlineData("", "b")]
    [InlineData("a", "b")]
    [InlineData("a", "-")]
    public async Task Read_WhenSsmDoesNotCatchUp_FailsOnlyForTheWriter(string initialWrites, string writes)
    {
        await ChangeAsync(OtherClients, initialWrites);
        await PassAMinuteAsync();
        StaleSsm.Begin(Lab, TimeSpan.FromHours(1));
        await ChangeAsync(OwnClients, writes);

        var failure = await Assert.ThrowsAsync<StageException>(() => ReadAsync(OwnClients));

        Assert.Contains($"SSM does not show this run's change to {Name}", failure.Message);
        Assert.Equal(initialWrites, await ReadAsync(OtherClients) ?? "");
    }

    [Theory]
    [InlineData("a", "b", "b")]
    [InlineData("a", "-", null)]
    [InlineData("a", "-b", "b")]
    [InlineData("aa", "-b", "b")]
    [InlineData("a-", "b", "b")]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Read_AfterALaterChangeByAnotherRun_ReturnsThatChange(string ownWrites, string laterWrites, string? value)
    {
        await ChangeAsync(OwnClients, ownWrites);
        await ReadAsync(OwnClients);
        await PassAMinuteAsync();

        await ChangeAsync(OtherClients, laterWrites);

        Assert.Equal(value, await ReadAsync(OwnClients));
    }

    [Fact]
    public async Task Read_AfterACreateThatFoundTheNameTaken_WaitsForTheValue()
    {
        StaleSsm.Begin(Lab, StaleSsm.Lag);
        await ChangeAsync(OtherClients, "a");

        Assert.False(await StoreOf(OwnClients).WriteAsync(Name, "b", overwrite: false, Lab.Cancellation));
        Assert.Equal("a", await ReadAsync(OwnClients));
    }

    private static SecretStore StoreOf(AwsClients clients) => new(clients.Ssm, new());

    private Task<string?> ReadAsync(AwsClients clients) => StoreOf(clients).ReadAsync(Name, Lab.Cancellation);

    private Task PassAMinuteAsync() => Lab.Clock.Delay(TimeSpan.FromMinutes(1), Lab.Cancellation);

    private async Task ChangeAsync(AwsClients clients, string writes)
    {
        foreach (var write in writes)
        {
            if (write == '-') await StoreOf(clients).DeleteAsync(Name, Lab.Cancellation);
            else await StoreOf(clients).WriteAsync(Name, $"{write}", overwrite: true, Lab.Cancellation);

            await Lab.Clock.Delay(TimeSpan.FromMilliseconds(600), Lab.Cancellation);
        }
    }
}
