using Quorum.Foundation;

namespace Quorum.Tests.Base.Running;

public sealed class RunEndTests
{
    private const string Noon = "2027-01-31T12:00:00Z", Evening = "2027-01-31T18:00:00+00:00", NoonInSeconds = "1801396800";

    [Theory]
    [InlineData(NoonInSeconds, null, "the job times out at 12:00")]
    [InlineData(Noon, Evening, "the job times out at 12:00")]
    [InlineData(Evening, Noon, "the credentials expire at 12:00")]
    [InlineData(null, Noon, "the credentials expire at 12:00")]
    [InlineData(Noon, "soon", "the job times out at 12:00")]
    public void End_OfAJobWithASession_IsTheEarlierOne(string? jobEnd, string? credentialsExpiry, string expectedText)
    {
        var deadline = Read(jobEnd, credentialsExpiry)!;

        Assert.Contains(expectedText, deadline.StopException("it is late").Message);
        Assert.Equal(new DateTimeOffset(2027, 1, 31, 11, 55, 0, TimeSpan.Zero), deadline.StopsAt);
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("token", false)]
    public void Expiry_OfCredentialsThatTheRunDoesNotUse_IsNoEnd(string? token, bool usesAws) =>
        Assert.Null(Read(jobEnd: null, Noon, token, usesAws));

    [Theory]
    [InlineData("soon")]
    [InlineData("12:00")]
    [InlineData("-1")]
    [InlineData("99999999999999999999")]
    public void JobsEnd_ThatIsNoTime_IsRefused(string jobEnd) =>
        Assert.Contains(RunDeadline.JobEndVariable, Assert.Throws<StageException>(() => Read(jobEnd, credentialsExpiry: null)).Message);

    [Theory]
    [InlineData(null, 20, true)]
    [InlineData(null, 19, false)]
    [InlineData("2027-01-31T11:50:00Z", 20, true)]
    [InlineData("2027-01-31T11:50:00Z", 19, false)]
    public void UpdateOfTheStack_WhateverTheJobsEnd_NeedsCredentialsForTwentyMinutes(string? jobEnd, int minutesLeft, bool isAllowed)
    {
        var now = new DateTimeOffset(2027, 1, 31, 12, 0, 0, TimeSpan.Zero).AddMinutes(-minutesLeft);

        var refusal = Record.Exception(() => Read(jobEnd, Noon)!.RequireCredentialsFor(now, RunDeadline.StackUpdateTime, "an update"));

        Assert.Equal(isAllowed, refusal is null);
    }

    [Theory]
    [InlineData(Noon, Evening, false)]
    [InlineData(Evening, Noon, true)]
    public void Stop_BeforeTheEnd_AdvisesAProfileOnlyIfTheCredentialsExpire(string jobEnd, string credentialsExpiry, bool advisesProfile) =>
        Assert.Equal(
            advisesProfile, Read(jobEnd, credentialsExpiry)!.StopException("late").AsFailure().Remedy.ToString().Contains("AWS_PROFILE"));

    private static RunDeadline? Read(string? jobEnd, string? credentialsExpiry, string? token = "token", bool usesAws = true)
    {
        var variables = new Dictionary<string, string?>
        {
            [RunDeadline.JobEndVariable] = jobEnd,
            [RunDeadline.CredentialExpiryVariable] = credentialsExpiry,
            ["AWS_SESSION_TOKEN"] = token,
        };
        return RunDeadline.Read(variables.GetValueOrDefault, usesAws);
    }
}
