using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Apply;

/// <summary>Handles the S3 calls that list, create and configure buckets outside a stack.</summary>
internal sealed partial class BucketSetupCalls(DirectResources resources)
{
    private const string DefaultRegion = "us-east-1";
    private const int Forbidden = 403, NotFound = 404, Conflict = 409;

    private static readonly XNamespace S3 = "http://s3.amazonaws.com/doc/2006-03-01/";

    [GeneratedRegex(@"^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]\z")]
    private static partial Regex BucketName { get; }

    /// <returns>Null for a call that no role of a cluster may make.</returns>
    public static IReadOnlyList<Right>? RightsOf(AwsRequest call)
    {
        var arn = $"arn:aws:s3:::{call.Text(RestCall.Path)}";
        return call.Operation switch
        {
            "ListBuckets" => [new("s3:ListAllMyBuckets", Right.Any)],
            "GetPublicAccessBlock" => [new("s3:GetBucketPublicAccessBlock", arn)],
            "PutPublicAccessBlock" => [new("s3:PutBucketPublicAccessBlock", arn)],
            "CreateBucket" when TagsOf(call).Count > 0 => [new("s3:CreateBucket", arn), new("s3:TagResource", arn)],
            "CreateBucket" or "GetBucketPolicy" or "PutBucketPolicy" or "GetBucketVersioning" or "PutBucketVersioning" =>
                [new($"s3:{call.Operation}", arn)],
            _ => null,
        };
    }

    public void Map(AwsOperations operations)
    {
        operations.Add(RestCall.S3, "ListBuckets", List);
        operations.Add(RestCall.S3, "CreateBucket", Create);
        operations.Add(RestCall.S3, "GetBucketPolicy", call => Encoding.UTF8.GetBytes(
            BucketOf(call).Policy ?? throw new AwsException("NoSuchBucketPolicy", "The bucket policy does not exist", NotFound)));
        operations.Add(RestCall.S3, "PutBucketPolicy", call => Change(call, bucket => bucket.Policy = PolicyOf(call)));
        operations.Add(RestCall.S3, "GetBucketVersioning", call => new XElement(
            S3 + "VersioningConfiguration", BucketOf(call).Versioning is { } status ? new XElement(S3 + "Status", status) : null));
        operations.Add(RestCall.S3, "PutBucketVersioning", call => Change(call, bucket => bucket.Versioning = StatusOf(call)));
    }

    public DirectBucket BucketOf(AwsRequest call)
    {
        var name = call.Required(RestCall.Path);
        var bucket = resources.Buckets.Find(each => each.Name == name)
            ?? throw new AwsException("NoSuchBucket", $"The bucket {name} does not exist", NotFound);
        var isExpected = (call.Text(RestCall.ExpectedOwner) ?? bucket.Owner) == bucket.Owner;
        return bucket.Owner == World.Account && isExpected ? bucket : throw new AwsException("AccessDenied", "Access Denied", Forbidden);
    }

    private static XElement? BodyOf(AwsRequest call) => call.Text(RestCall.BodyField) is [_, ..] xml ? XElement.Parse(xml) : null;

    private static Dictionary<string, string> TagsOf(AwsRequest call) => (BodyOf(call)?.Descendants(S3 + "Tag") ?? [])
        .ToDictionary(tag => tag.Element(S3 + "Key")!.Value, tag => tag.Element(S3 + "Value")!.Value);

    private static string StatusOf(AwsRequest call) =>
        BodyOf(call)?.Element(S3 + "Status")?.Value is ("Enabled" or "Suspended") and var status
            ? status
            : throw new AwsException("MalformedXML", "The versioning status must be Enabled or Suspended");

    private static string PolicyOf(AwsRequest call) =>
        call.Required(RestCall.BodyField).Contains($"\"arn:aws:s3:::{call.Text(RestCall.Path)}", StringComparison.Ordinal)
            ? call.Required(RestCall.BodyField)
            : throw new AwsException("MalformedPolicy", "Policy has invalid resource");

    private XElement List(AwsRequest call)
    {
        var region = call.Text("bucket-region");
        if (region is not null && region != call.Region) throw AwsException.NotModelled("Listing the buckets of another region");

        var buckets =
            from bucket in resources.Buckets
            where bucket.Owner == World.Account && (region ?? bucket.Region) == bucket.Region
            where bucket.Name.StartsWith(call.Text("prefix") ?? "", StringComparison.Ordinal)
            select new XElement(S3 + "Bucket", new XElement(S3 + "Name", bucket.Name), new XElement(S3 + "BucketRegion", bucket.Region));
        return new(S3 + "ListAllMyBucketsResult", new XElement(S3 + "Buckets", buckets));
    }

    private byte[] Create(AwsRequest call)
    {
        var name = call.Required(RestCall.Path);
        if (!BucketName.IsMatch(name)) throw new AwsException("InvalidBucketName", "The specified bucket is not valid.");

        // us-east-1 refuses its own name as a constraint, and every other region requires its name.
        var constraint = BodyOf(call)?.Element(S3 + "LocationConstraint")?.Value;
        if (constraint == DefaultRegion) throw new AwsException("InvalidLocationConstraint", "The location constraint is not valid");
        if ((constraint ?? DefaultRegion) != call.Region)
            throw new AwsException("IllegalLocationConstraintException", "The location constraint does not match the region's endpoint");
        if (resources.Buckets.Find(each => each.Name == name) is { } taken)
            throw new AwsException(taken.Owner == World.Account ? "BucketAlreadyOwnedByYou" : "BucketAlreadyExists", "It exists", Conflict);

        resources.Buckets.Add(new(name, call.Region, TagsOf(call)));
        resources.Changed();
        return [];
    }

    private byte[] Change(AwsRequest call, Action<DirectBucket> change)
    {
        change(BucketOf(call));
        resources.Changed();
        return [];
    }
}
