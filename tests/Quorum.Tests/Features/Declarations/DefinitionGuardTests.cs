using System.Text.Json;
using System.Text.Json.Nodes;
using Quorum.Features.Declarations;
using Quorum.Features.History;
using Quorum.Foundation;
using Quorum.Hosting.Runner;

namespace Quorum.Tests.Features.Declarations;

public sealed class DefinitionGuardTests
{
    [Fact]
    public void Logins_BringOnlyTheRolesThatTheyNeedOrFree()
    {
        var (ada, bob, eve) = (User("ada", "freed"), User("bob", "needed", "skipped"), User("eve"));
        Change[] loginChanges = [Removal(Verb.Disable, ada), Removal(Verb.Remove, Role("freed")), Creation(bob), Creation(Role("needed"))];
        Change[] others =
        [
            Creation(Role("unrelated")),
            Creation(Role("skipped")) with { Verb = Verb.Skip },
            new(Verb.Update, eve.Id, eve, eve, null),
        ];

        Assert.Equal(loginChanges, new ChangeSet([.. loginChanges, .. others], []).OnlyLoginChanges().Changes);
    }

    [Fact]
    public void Role_ThatOnlyDisabledUsersStillHave_LeavesWithItsLastLogin()
    {
        var content = new ClusterContent();
        Definition[] managed = [User("ada", "reader"), Role("reader")];
        foreach (var each in managed.Append(User("bob", "reader") with { IsDisabled = true })) content.Stored[each.Id] = each;
        foreach (var each in managed) content.AppliedRecords[each.Id] = new(each.Id, IsCreatedByQuorum: true);

        Assert.Equal([Verb.Disable, Verb.Remove], ChangeSet.Between(content, []).OnlyLoginChanges().Changes.Select(change => change.Verb));
    }

    [Fact]
    public void Change_IsUndoneIfNoCommonVersionHasItsValue_AndVersionsAreReadOnlyAsNeeded()
    {
        var reads = 0;
        var versions = Enumerable.Range(1, 3).Select(_ => ++reads);

        Assert.Empty(ThreeWayComparison.UndoneChanges([1], versions, (change, version) => change == version));
        Assert.Equal(1, reads);
        Assert.Equal([9], ThreeWayComparison.UndoneChanges([1, 9], [1, 2], (change, version) => change == version));
    }

    [Fact]
    public void RefusedJob_UpdatesLoginsOnlyFromACompleteCheckout()
    {
        var outdatedCheckout = new HeldBackException("behind", "pull");
        Invocation.Current = new("prod", [], []) { GetVariable = _ => null };
        Assert.Empty(BlockedDeployment.UrgentCommandsAfter(outdatedCheckout));

        Invocation.Current.GetVariable = _ => "true";

        Assert.Equal(["Logins", "RenewDue"], BlockedDeployment.UrgentCommandsAfter(outdatedCheckout).Select(command => command.Name));
        Assert.Equal(
            "RenewDue",
            Assert.Single(
                BlockedDeployment.UrgentCommandsAfter(new HeldBackException("sparse", "clone") { IsCheckoutIncomplete = true })).Name);
    }

    private static Definition Role(string name) => new(new(Kind.Role, name), new JsonObject());

    private static Definition User(string name, params string[] roles) =>
        new(new(Kind.User, name), JsonSerializer.SerializeToNode(new { roles })!);

    private static Change Creation(Definition wanted) => new(Verb.Create, wanted.Id, wanted, null, null);

    private static Change Removal(Verb verb, Definition stored) => new(verb, stored.Id, null, stored, null);
}
