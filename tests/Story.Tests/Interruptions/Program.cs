using Quorum.Foundation;
using Quorum.Stories.Interruptions;
using Quorum.Testing.Machine;

const int Broken = 1, BadInput = 2;

if (args is not [var repository, var chosen])
{
    Console.Error.WriteLine("usage: Quorum.Interruptions REPOSITORY all|sample|SITUATION[:POINT]+...");
    return BadInput;
}

var choice = new Choice(chosen);
if (choice.Unknown.Any())
{
    var known = Words.List(Situations.All.Select(situation => situation.Name));
    Console.Error.WriteLine($"There is no situation {Words.List(choice.Unknown)}. Choose all, sample, or of {known}.");
    return BadInput;
}

var unplayed = ChangingCommands.NotIn(Situations.All);
if (unplayed.Count > 0)
{
    Console.WriteLine($"FAILED No situation plays {Words.List(unplayed)}. Add one to Situations.cs.");
    return Broken;
}

var clock = new VirtualClock();
using var machine = new MemoryMachine(clock);
var holds = clock.Run(async () =>
{
    await using var checkout = new Checkout(machine);
    return await new Law(checkout, repository, choice).PlayAsync();
});
return holds ? 0 : Broken;
