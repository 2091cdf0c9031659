using Quorum.Stories.Real;
using Quorum.Stories.BadDays;
using Quorum.Foundation;

namespace Quorum.Stories.Interruptions;

/// <summary>Plays the chosen points of each situation, and says where the law does not hold.</summary>
internal sealed class Law(Checkout checkout, string repository, Choice choice)
{
    private const int ShownLines = 4, ShownColumns = 240;

    private SavedState? _empty;
    private SavedState? _settled;
    private int _played;
    private int _failed;

    /// <returns>True when it holds at every point.</returns>
    public async Task<bool> PlayAsync()
    {
        foreach (var situation in Situations.All.Where(choice.Has))
        {
            try
            {
                await PlayAsync(situation);
            }
            catch (Exception broken) when (broken is PromiseBrokenException or StageException)
            {
                Fail(situation.Name, $"{situation.Command} cannot be played", broken.Message);
            }
        }

        Console.WriteLine($"{_played} points played, {_failed} failed");
        return _failed == 0;
    }

    private async Task PlayAsync(Situation situation)
    {
        var trial = new Trial(checkout, situation, await SetUpAsync(situation));
        await trial.CountAsync();
        var points = choice.Among(trial.Points, situation);
        PromiseBrokenException.Require(points.Count > 0, $"it has no such point among its {trial.Points.Count}");

        var began = Environment.CpuUsage.TotalTime;
        foreach (var point in points) await PlayAsync(trial, point, $"{situation.Name}:{point.Name}");

        var played = $"{points.Count} of {trial.Points.Count} points played";
        var each = (Environment.CpuUsage.TotalTime - began).TotalMilliseconds / points.Count;
        Console.WriteLine($"{situation.Name}: {trial.Points[^1].Number} writes, {played}, {each:0} CPU-ms each");
    }

    private async Task PlayAsync(Trial trial, Point point, string name)
    {
        _played++;
        try
        {
            await trial.PlayAsync(point);
        }
        catch (PromiseBrokenException broken)
        {
            Fail(name, $"{trial.Command}: {point}", broken.Message);
        }
    }

    private async Task<SavedState> SetUpAsync(Situation situation)
    {
        _empty ??= checkout.Clone(repository);
        if (situation.IsNew) return _empty;

        _settled ??= await ChangeAsync(_empty, SettleAsync);
        return await ChangeAsync(_settled, situation.SetUp);
    }

    private static async Task SettleAsync(Lab lab)
    {
        await lab.MustAsync("Deploy");
        await lab.FillAsync(Lab.Books, Lab.BookCount, replicas: 1);
        await lab.SendAsync("POST", "/_aliases", """{"actions":[{"add":{"index":"books","alias":"library"}}]}""");
        await lab.MustAsync("Snapshot");
    }

    private async Task<SavedState> ChangeAsync(SavedState state, Func<Lab, Task> change)
    {
        await checkout.OpenAsync(state);
        await change(checkout.Lab);
        return await checkout.SaveAsync();
    }

    private void Fail(string name, string what, string details)
    {
        _failed++;
        var file = Path.Combine("artifacts", "interruptions", $"{name.Replace(':', '-')}.txt");
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(repository, file))!);
        File.WriteAllText(Path.Combine(repository, file), $"{what}\n{details}");

        Console.WriteLine($"FAILED {what}");
        foreach (var line in details.Split('\n').TakeWhile(line => line.Length > 0).Take(ShownLines))
            Console.WriteLine($"  {line[..Math.Min(line.Length, ShownColumns)]}");
        Console.WriteLine($"  {file} has the rest. To play it again: ./build.sh Rehearse --interruptions {name}");
    }
}
