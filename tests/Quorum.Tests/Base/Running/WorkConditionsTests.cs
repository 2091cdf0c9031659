using Quorum.Base.Running.Unfinished;
using Quorum.Foundation;

namespace Quorum.Tests.Base.Running;

public sealed class WorkConditionsTests
{
    [Theory]
    [InlineData("--move-from=old --move-indices=books", true)]
    [InlineData("--move-from=old", false)]
    [InlineData("--move-give-up=keep", true)]
    [InlineData("--move-give-up=keep --move-from=old-2", false)]
    [InlineData("--move-give-up=keep --move-indices=book", false)]
    public void Move_WithOptionsLeftOut_IsTheSameOnlyIfItGivesUp(string options, bool isTheSame)
    {
        var earlier = Unfinished("MoveIn", "--move-from=old --move-indices=books");

        Assert.Equal(isTheSame, WorkConditions.IsTheSameMove(CommandOf("MoveIn", options), earlier));
    }

    [Theory]
    [InlineData("--move-from=old", "--move-from=old", true)]
    [InlineData("--move-from=old", "--move-from=old --move-last", true)]
    [InlineData("--move-from=old --move-last", "--move-from=old --move-last", true)]
    [InlineData("--move-from=old --move-last", "--move-from=old", false)]
    [InlineData("--move-from=old", "--move-from=old-2", false)]
    [InlineData("--move-from=old", "--move-from=old --move-give-up=keep", false)]
    [InlineData("--move-from=old --move-give-up=keep", "--move-from=old", false)]
    public void Move_AfterAnInterruptedRound_FinishesItOnlyIfItDoesAsMuch(string earlier, string next, bool finishes) =>
        Assert.Equal(finishes, WorkConditions.IsALaterRound(CommandOf("MoveIn", next), Unfinished("MoveIn", earlier)));

    [Theory]
    [InlineData("shop", true)]
    [InlineData("shop-2", false)]
    [InlineData("sho", false)]
    public void Rotation_AfterAnInterruptedChange_IsRefusedOnlyForTheSameLogin(string name, bool isRefused)
    {
        var rotation = CommandOf("Application", $"--application-name={name} --login-action=rotate");

        Assert.Equal(isRefused, WorkConditions.RotatesTheLogin(rotation, Unfinished("Application", "--application-name=shop")));
    }

    [Theory]
    [InlineData("--login-action=rotate", "--application-name=shop --login-action=remove", true)]
    [InlineData("--login-action=rotate", "--application-name=shop-2 --login-action=remove", false)]
    [InlineData("--login-action=rotate", "--application-name=shop", false)]
    [InlineData("--login-action=retire", "--application-name=shop", false)]
    [InlineData("--login-action=remove", "--application-name=shop", true)]
    [InlineData("--login-action=remove", "--application-name=sho", false)]
    public void Change_OfTheSameLogin_ReplacesARotationOnlyByRemovingTheLogin(string earlierAction, string next, bool replaces)
    {
        var earlier = Unfinished("Application", $"--application-name=shop {earlierAction}");

        Assert.Equal(replaces, WorkConditions.ReplacesTheLogin(CommandOf("Application", next), earlier));
    }

    private static Advice CommandOf(string target, string options) => options.Split(' ')
        .Select(option => option.Split('='))
        .Aggregate(Advice.To(target), (command, option) => command.With(option[0], option.ElementAtOrDefault(1)));

    private static WorkRecord Unfinished(string target, string options) =>
        new(target, "ada", default) { Options = WorkOption.Of(CommandOf(target, options)) };
}
