using System.Xml.Linq;

namespace Build.Tests.Bootstrap;

public sealed class PackageVersionTests
{
    /// <summary>A centrally pinned package version applies to teams only if one of the product's projects references the package.</summary>
    [Fact]
    public void Versions_OfTheProduct_AreNamedByAProjectOfTheProduct()
    {
        var productVersions = XDocument.Load(Path.Combine(ProcessRun.Repository, "Directory.Packages.props")).Descendants("ItemGroup")
            .Single(group => (string?)group.Attribute("Label") == "Product");
        var references = Directory.GetDirectories(Path.Combine(ProcessRun.Repository, "src"))
            .SelectMany(folder => Directory.GetFiles(folder, "*.csproj"))
            .SelectMany(project => XDocument.Load(project).Descendants("PackageReference"));

        Assert.NotEmpty(productVersions.Elements());
        Assert.Empty(Ids(productVersions.Elements()).Except(Ids(references)));

        static IEnumerable<string?> Ids(IEnumerable<XElement> items) => items.Select(item => (string?)item.Attribute("Include"));
    }
}
