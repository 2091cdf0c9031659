using Mono.Cecil;
using Quorum.Tests.Features.Images;

namespace Quorum.Tests.Architecture;

/// <summary>A type that uses another one from a different folder of the same project.</summary>
internal sealed record FolderUse(string Folder, string UsedFolder, string Type, string UsedType);

/// <summary>A compiled project. Reading the source would mislead, e.g. when two types have the same name.</summary>
internal sealed class CompiledProject : IDisposable
{
    private readonly ModuleDefinition _module;
    private readonly ILookup<string, string> _folders;

    /// <param name="name">The folder below src, e.g. <c>Quorum.Stages</c>.</param>
    public CompiledProject(string name)
    {
        _module = ModuleDefinition.ReadModule(Repository.ProgramFile(name), new() { ReadSymbols = true });
        _folders = SourceTree.TypesOf(name).ToLookup(type => type.FullName, type => type.Folder);
    }

    public IReadOnlyList<string> References =>
        [.. _module.AssemblyReferences.Select(reference => reference.Name).Order(StringComparer.Ordinal)];

    public IReadOnlyList<FolderUse> Uses() =>
    [
        .. from type in _module.GetTypes()
           let user = Outermost(type)
           from used in Named(type).SelectMany(Parts).OfType<TypeDefinition>().Select(Outermost).Distinct()
           let use = new FolderUse(Folder(user), Folder(used), user.Name, used.Name)
           where use.Folder.Length > 0 && use.UsedFolder.Length > 0 && use.Folder != use.UsedFolder
           group use by use into same
           select same.Key,
    ];

    /// <summary>The full names of the project's own types, without generated ones and those of linked files.</summary>
    public IEnumerable<string> WrittenTypes => _module.Types
        .Where(type => type.Namespace.StartsWith(SourceTree.RootNamespaceOf(_module.Assembly.Name.Name), StringComparison.Ordinal))
        .Select(type => type.FullName.Split('`')[0]);

    public void Dispose() => _module.Dispose();

    /// <summary>Everything that a type's declaration, its members' signatures and their code refer to.</summary>
    private static IEnumerable<TypeReference?> Named(TypeDefinition type) =>
    [
        type.BaseType,
        .. type.Interfaces.Select(implemented => implemented.InterfaceType),
        .. type.CustomAttributes.Select(attribute => attribute.AttributeType),
        .. type.Fields.Select(field => field.FieldType),
        .. type.Methods.SelectMany(method => method.Parameters.Select(parameter => parameter.ParameterType).Prepend(method.ReturnType)),
        .. type.Methods.Where(method => method.HasBody)
            .SelectMany(method => method.Body.Instructions)
            .SelectMany(instruction => Operand(instruction.Operand)),
    ];

    private static IEnumerable<TypeReference?> Operand(object? operand) => operand switch
    {
        TypeReference type => [type],
        GenericInstanceMethod method => [method.DeclaringType, .. method.GenericArguments],
        MemberReference member => [member.DeclaringType],
        _ => [],
    };

    /// <summary>A list of nodes refers to the list and to the node.</summary>
    private static IEnumerable<TypeReference> Parts(TypeReference? type) => type switch
    {
        null => [],
        GenericInstanceType generic => generic.GenericArguments.SelectMany(Parts).Append(generic.ElementType),
        TypeSpecification wrapped => Parts(wrapped.ElementType),
        _ => [type],
    };

    private static TypeDefinition Outermost(TypeDefinition type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    /// <summary>
    /// Returns the folder of a type's file. Deeper folders count as the one above them, except that each folder on a floor
    /// of Quorum.Stages, each client and each kind of input counts by itself.
    /// It is empty for a type that the compiler made, and for one beside the folders, which puts them together.
    /// </summary>
    private string Folder(TypeDefinition type)
    {
        var folders = _folders[type.FullName.Split('`')[0]].FirstOrDefault("").Split('/');
        var depth = (_module.Assembly.Name.Name, folders) switch
        {
            ("Quorum.Stages", ["Base", "Input" or "Clients", ..]) => 3,
            ("Quorum.Stages", _) => 2,
            _ => 1,
        };
        return string.Join('/', folders.Take(depth));
    }
}
