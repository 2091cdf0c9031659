using System.Xml.Linq;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>
/// Handles the S3 calls that empty a bucket and block public access to it. Each file in the bucket's folder represents an object with one
/// version.
/// </summary>
internal static class BucketArea
{
    private const int PageSize = 1000, NotFound = 404;
    private const string FixedVersionId = "1";

    public static void Map(World world, AwsOperations operations)
    {
        var resources = world.Get<DirectResources>();
        var setup = new BucketSetupCalls(resources);
        operations.AddService(RestCall.S3, "s3", BucketSetupCalls.RightsOf);
        setup.Map(operations);
        operations.Add(RestCall.S3, "ListObjectVersions", call =>
        {
            var versions = KeysOf(world, BucketOf(call)).Take(PageSize)
                .Select(key => new XElement("Version", new XElement("Key", key), new XElement("VersionId", FixedVersionId)));
            return new XElement("ListVersionsResult", versions);
        });
        operations.Add(RestCall.S3, "DeleteObjects", Delete);

        // The block is only recorded, because the embedded AWS rejects unsigned requests anyway.
        operations.Add(RestCall.S3, "GetPublicAccessBlock", call => BlockOf(resources, NameOf(call)));
        operations.Add(RestCall.S3, "PutPublicAccessBlock", call =>
        {
            var settings = XElement.Parse(call.Required(RestCall.BodyField)).Elements().Where(setting => setting.Value == "true");
            resources.SetPublicAccessBlock(NameOf(call), [.. settings.Select(setting => setting.Name.LocalName)]);
            return Array.Empty<byte>();
        });

        string NameOf(AwsRequest call) => IsOfAStack(call) ? BucketOf(call) : setup.BucketOf(call).Name;
    }

    private static XElement BlockOf(DirectResources resources, string bucket)
    {
        var enabled = resources.PublicAccessBlockOf(bucket)
            ?? throw new AwsException("NoSuchPublicAccessBlockConfiguration", "The bucket has no public access block", NotFound);
        var settings = DirectResources.BlockSettings.Select(name => new XElement(name, enabled.Contains(name)));
        return new("PublicAccessBlockConfiguration", settings);
    }

    public static IEnumerable<string> KeysOf(World world, string bucket)
    {
        var folder = FolderOf(world, bucket);
        var files = Directory.Exists(folder) ? Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories) : [];
        return files.Select(file => Path.GetRelativePath(folder, file));
    }

    private static XElement Delete(AwsRequest call)
    {
        var bucket = BucketOf(call);
        XNamespace s3 = "http://s3.amazonaws.com/doc/2006-03-01/";
        var objects = XElement.Parse(call.Required(RestCall.BodyField)).Elements(s3 + "Object").ToList();
        if (objects.Count is 0 or > PageSize) throw new AwsException("MalformedXML", $"The call takes 1 to {PageSize} objects");

        // If the request specifies no version, S3 only adds a delete marker and keeps the object.
        var versionedObjects = objects.Where(each => each.Element(s3 + "VersionId")?.Value == FixedVersionId);
        var keys = KeysOf(call.World, bucket).Intersect(versionedObjects.Select(each => each.Element(s3 + "Key")!.Value)).ToList();
        foreach (var key in keys) File.Delete(Path.Combine(FolderOf(call.World, bucket), key));
        return new("DeleteResult");
    }

    private static string BucketOf(AwsRequest call)
    {
        var name = call.Required(RestCall.Path);
        return IsOfAStack(call) ? name : throw new AwsException("NoSuchBucket", $"The bucket {name} does not exist", NotFound);
    }

    private static bool IsOfAStack(AwsRequest call) =>
        call.World.Get<ResourceStore>().Graph.OfType(ResourceTypes.Bucket).Any(bucket => bucket.Text("bucket") == call.Text(RestCall.Path));

    private static string FolderOf(World world, string bucket) => Path.Combine(world.Folder, World.Buckets, Uri.EscapeDataString(bucket));
}
