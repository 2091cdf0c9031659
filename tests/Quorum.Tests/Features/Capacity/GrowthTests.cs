using Quorum.Base.Clients.Elasticsearch;
using Quorum.Features.Capacity;

namespace Quorum.Tests.Features.Capacity;

/// <summary>Tests the disk growth forecast. Each series maps a day to the tier's disk usage in percent, and today is day 0.</summary>
public sealed class GrowthTests
{
    private const int Seeds = 40, LowWatermark = 85;
    private const double BytesPerPercent = 3 * 500.0 * (1L << 30) / 100, Noise = 0.15;

    private static readonly Dictionary<string, Func<Random, Series>> Growing = new()
    {
        ["steady"] = random => Steady(random),
        ["steady for two days"] = random => Steady(random) with { Days = 2 },
        ["gaps"] = random => WithGaps(random, Steady(random)),
        ["step up"] = random => WithStep(Steady(random), random.Between(0.1, 6.9), random.Between(5, 30), rampDays: random.Between(0, 0.5)),
        ["step down"] = random => WithStep(Steady(random), random.Between(0.1, 6.9), -random.Between(5, 20)),
        ["step in three days of data"] = random => WithStep(Steady(random), random.Between(0.1, 2.9), 20) with { Days = 3 },
        ["daily sawtooth on growth"] = random => WithSawtooth(random, Steady(random), days: 1),
        ["sawtooth of 31 hours on growth"] = random => WithSawtooth(random, Steady(random), days: 31 / 24.0),
        ["sawtooth of three days on growth"] = random => WithSawtooth(random, Steady(random), days: 3),
        ["weekly sawtooth on growth"] = random => WithSawtooth(random, Steady(random), days: 7) with { Days = 15 },
        ["sawtooth, step and gaps on growth"] = random =>
            WithGaps(random, WithStep(WithSawtooth(random, Steady(random), days: 1), random.Between(1, 6), 15)),
        ["stairs, as in a warm tier"] = random => new(StepSeries(random.Between(0.5, 1), random.NextDouble())),
        ["idle weekends"] = random => new(Weekdays(random.Between(0, 7))) { Days = 15 },
        ["growth that began a week ago"] = _ => new(day => 50 + Math.Max(day, -7)) { Days = 15 },
    };

    // These series stay close to the low watermark, so that even a small false growth estimate would trigger a warning.
    private static readonly Dictionary<string, Func<Random, Series>> NotGrowing = new()
    {
        ["flat"] = _ => new(_ => 84),
        ["flat with gaps"] = random => WithGaps(random, new(_ => 84)),
        ["flat with a step"] = random => WithStep(new(_ => 83), random.Between(0.1, 6.9), 30),
        ["shrinking"] = _ => new(day => 75 - day),
        ["daily sawtooth"] = random => WithSawtooth(random, new(_ => 82), days: 1),
        ["daily sawtooth for two days"] = random => WithSawtooth(random, new(_ => 80), days: 1) with { Days = 2 },
        ["daily sawtooth with gaps"] = random => WithGaps(random, WithSawtooth(random, new(_ => 82), days: 1)),
        ["sawtooth of any length up to three days"] = random => WithSawtooth(random, new(_ => 80), random.Between(0.2, 3)),
        ["sawtooth of any length up to a week"] = random => WithSawtooth(random, new(_ => 80), random.Between(3, 7)) with { Days = 15 },
        ["sawtooth of five days in the first week"] = random => WithSawtooth(random, new(_ => 80), days: 5),
        ["sawtooth of rollovers by size"] = UnevenSawtooth,
    };

    public static TheoryData<string> GrowingShapes => [.. Growing.Keys];

    public static TheoryData<string> NotGrowingShapes => [.. NotGrowing.Keys];

    [Theory]
    [MemberData(nameof(GrowingShapes))]
    [Trait(Testing.Tier.Name, Testing.Tier.EveryCommit)]
    public void Forecast_OfAGrowingTier_IsWithinATenthOfTheTrueDay(string shape) => Assert.All(Enumerable.Range(1, Seeds), seed =>
    {
        var random = new Random(seed);
        var series = Growing[shape](random);
        var trueDay = Enumerable.Range(0, 365 * 24).Select(hour => hour / 24.0).First(day => series.UsedPercent(day) >= LowWatermark);

        Assert.InRange(Forecast(series, random).DaysToLowWatermark ?? -1, 0.9 * trueDay, 1.1 * trueDay);
    });

    [Theory]
    [MemberData(nameof(NotGrowingShapes))]
    [Trait(Testing.Tier.Name, Testing.Tier.EveryCommit)]
    public void Forecast_OfATierThatDoesNotGrow_DoesNotWarn(string shape) => Assert.All(Enumerable.Range(1, Seeds), seed =>
    {
        var random = new Random(seed);

        var capacity = Forecast(NotGrowing[shape](random), random);

        Assert.True(capacity is { IsKnown: true, IsUrgent: false }, capacity.Lines[0]);
    });

    [Theory]
    [InlineData(73, true)]
    [InlineData(70, false)]
    public void Forecast_OfASawtoothOnGrowth_WarnsUnder14Days(int peak, bool isUrgent) =>
        Assert.Equal(isUrgent, Forecast(new(day => peak + day - 8 * (1 - Fraction(day + 0.99))), new(1)).IsUrgent);

    [Fact]
    public void Forecast_AfterALargeDeletion_ReportsThatItMayRepeat()
    {
        var capacity = Forecast(WithStep(new(day => 75 + day), daysAgo: 3, -6), new(1));

        Assert.Equal(
            "data tier disks: 75 % used, +1.0 % a day; reaches the low watermark in 10 days (unless data is deleted again)",
            capacity.Lines[0]);
        Assert.False(capacity.IsUrgent);
    }

    [Fact]
    public void Forecast_WithUnderTwoDaysOfData_ReportsTooLittleData() => Assert.Equal(
        ["data tier disks: 40 % used; no forecast: 2 days of metrics are needed, but CloudWatch has only 47 hours from the last week"],
        Forecast(new(day => 40 + 10 * day) { Days = 47 / 24.0 }, new(1)).Lines);

    [Fact]
    public void Fit_OfAnyValuesAndGaps_GivesAFiniteGrowth() => Assert.All(Enumerable.Range(1, 200), seed =>
    {
        var random = new Random(seed);
        var (gapProbability, max) = (random.NextDouble(), random.Next(2) * random.Next());
        double[] hourlyBytes =
            [.. Enumerable.Range(0, random.Next(400)).Select(_ => random.NextDouble() < gapProbability ? double.NaN : random.Next(max))];

        if (DiskGrowth.Fit(hourlyBytes) is { } growth) Assert.True(double.IsFinite(growth.BytesPerDay) && growth.DaysUntil(1e9, 1e8) > 0);
    });

    private static TierCapacity Forecast(Series series, Random random)
    {
        double[] hourlyBytes =
        [
            .. from hoursAgo in Enumerable.Range(0, DiskGrowth.HistoryHours).Reverse()
               let day = -hoursAgo / 24.0
               select hoursAgo >= Math.Round(series.Days * 24) || series.IsGap(day)
                   ? double.NaN
                   : (series.UsedPercent(day) + random.Between(-Noise, Noise)) * BytesPerPercent,
        ];
        SlotDisk[] disks =
        [
            .. "abc".Select(zone => new SlotDisk(
                TierTests.Slot($"es-{zone}1"), 100 * BytesPerPercent / 3, series.UsedPercent(0) * BytesPerPercent / 3))
        ];
        return TierForecast.From(new("data", disks, [], DiskWatermark.Parse(null)), hourlyBytes).ToReport(hasGroups: false, _ => "");
    }

    private static Series Steady(Random random)
    {
        var (currentPercent, rate) = (random.Between(35, 55), random.Between(0.6, 1.2));
        return new(day => currentPercent + rate * day);
    }

    private static Series WithStep(Series series, double daysAgo, double height, double rampDays = 0) => series with
    {
        UsedPercent = day => series.UsedPercent(day) - height * Math.Clamp((-daysAgo - day) / (rampDays + 1e-9), 0, 1),
    };

    /// <summary>Adds a sawtooth pattern whose peaks follow the original series.</summary>
    private static Series WithSawtooth(Random random, Series series, double days)
    {
        var (height, phase) = (random.Between(5, 15), random.NextDouble());
        return series with { UsedPercent = day => series.UsedPercent(day) - height * (1 - Fraction(day / days + phase)) };
    }

    /// <summary>Removes data points: one continuous gap of up to 36 hours, and a random tenth of the other hours.</summary>
    private static Series WithGaps(Random random, Series series)
    {
        var (start, days) = (-random.Between(0, 7), random.Between(0.2, 1.5));
        return series with { IsGap = day => (day >= start && day < start + days) || random.Next(10) == 0 };
    }

    /// <summary>Returns a sawtooth series whose cycles all have the same height, but last between one and three days.</summary>
    private static Series UnevenSawtooth(Random random)
    {
        List<double> drops = [random.Between(0.1, 1)];
        while (drops[^1] > -16) drops.Add(drops[^1] - random.Between(1, 3));
        return new(day => drops.Zip(drops.Skip(1)).Where(cycle => cycle.Second <= day)
            .Select(cycle => 68 + 12 * (day - cycle.Second) / (cycle.First - cycle.Second)).First());
    }

    private static Func<double, double> StepSeries(double height, double phase) => day => 50 + height * Math.Floor(day + phase);

    private static Func<double, double> Weekdays(double phase) =>
        day => 45 + 5 * Math.Floor((day + phase) / 7) + Math.Min(5, 7 * Fraction((day + phase) / 7));

    private static double Fraction(double number) => number - Math.Floor(number);

    /// <param name="UsedPercent">The disk usage on a given day. It also covers future days, so that a test can compute the correct
    /// forecast.</param>
    private sealed record Series(Func<double, double> UsedPercent)
    {
        public double Days { get; init; } = 7;

        public Func<double, bool> IsGap { get; init; } = _ => false;
    }
}

file static class RandomExtensions
{
    public static double Between(this Random random, double min, double max) => min + (max - min) * random.NextDouble();
}
