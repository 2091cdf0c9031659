using Mono.Cecil;

namespace Build.Tests.Bootstrap;

/// <summary>
/// Our assemblies are compiled against Nuke 8.0.0, and run on any version up to 10.1.0. The compiler cannot detect that a member changed
/// between these versions, so a target that uses such a member would crash at run time.
/// </summary>
public sealed class NukeMemberTests
{
    private const string ApprovedFile = "tests/Build.Tests/Bootstrap/nuke-members.txt";

    private static readonly string BuildFolder = Path.Combine(ProcessRun.Repository, "build", "bin", "Debug");

    /// <summary>Nuke regenerates its tool wrappers for each release, and their signatures change.</summary>
    [Fact]
    public void Members_ThatWeUse_AreOfNoToolWrapper() =>
        Assert.DoesNotContain(NamesOfUsedMembers(), name => name.Contains("Nuke.Common.Tools.", StringComparison.Ordinal));

    [Fact]
    public void Members_ThatWeUse_WereCheckedAgainstBothVersions()
    {
        var file = Path.Combine(ProcessRun.Repository, ApprovedFile);
        var used = NamesOfUsedMembers();
        if (Environment.GetEnvironmentVariable("QUORUM_ACCEPT") == "1") File.WriteAllLines(file, used);

        var listed = File.ReadAllLines(file);
        var changes = used.Except(listed).Select(name => $"+ {name}").Concat(listed.Except(used).Select(name => $"- {name}")).ToList();

        Assert.True(changes.Count == 0, $"""
            The build uses other members of Nuke than {ApprovedFile} lists:
            {string.Join('\n', changes)}
            Check that Nuke 8.0.0 and 10.1.0 both have each new one, with this signature and in this assembly.
            Then: QUORUM_ACCEPT=1 ./build.sh Test --test-project Build.Tests
            """);
    }

    /// <summary>With a complete package feed, the build runs on Nuke 10.1.0.</summary>
    [Fact]
    public void Members_ThatWeUse_ExistInTheVersionThatTheBuildRunsOn()
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(BuildFolder);

        var missing = UsedMembers(resolver).Where(member => member.Resolve() is null).Select(Name).ToList();

        Assert.True(missing.Count == 0, $"This version of Nuke lacks:\n{string.Join('\n', missing)}");
    }

    private static List<string> NamesOfUsedMembers()
    {
        using var resolver = new DefaultAssemblyResolver();
        return [.. UsedMembers(resolver).Select(Name).Distinct().Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns the Nuke types, methods and fields that Quorum's assemblies reference.</summary>
    private static List<MemberReference> UsedMembers(IAssemblyResolver resolver)
    {
        var readerParameters = new ReaderParameters { AssemblyResolver = resolver, InMemory = true };
        var members = new List<MemberReference>();
        foreach (var file in Directory.GetFiles(BuildFolder, "Quorum.*.dll"))
        {
            var module = ModuleDefinition.ReadModule(file, readerParameters);
            members.AddRange(module.GetTypeReferences().Where(IsNukeMember));
            members.AddRange(module.GetMemberReferences().Where(IsNukeMember));
        }

        Assert.NotEmpty(members);
        return members;
    }

    private static bool IsNukeMember(MemberReference member) => AssemblyOf(member).StartsWith("Nuke.", StringComparison.Ordinal);

    private static string AssemblyOf(MemberReference member) => (member as TypeReference ?? member.DeclaringType).Scope.Name;

    private static string Name(MemberReference member) => $"{AssemblyOf(member)}: {member.FullName}";
}
