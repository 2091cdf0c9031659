using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Sns;

/// <summary>The part of SNS that alarms need: a topic's tags and subscriptions, and the confirmation and unsubscribe links.</summary>
internal static class SnsArea
{
    public const string ConfirmationPath = "/sns/confirmation", UnsubscribePath = "/sns/unsubscribe";

    private const int PageSize = 100;
    private const string InvalidParameter = "InvalidParameter";

    private static readonly PageForm Paging = new(Size: "", "NextToken", InvalidParameter, InvalidParameter);

    public static void Map(WebApplication app, World world, AwsOperations operations)
    {
        var store = new TopicStore(world);
        world.Set(store);
        world.State.Add(store);
        operations.AddService(
            AwsXml.Sns, "sns", call => [new($"sns:{call.Operation}", call.Text("TopicArn") ?? call.Text("ResourceArn") ?? Right.Any)]);
        operations.Add(AwsXml.Sns, "ListTagsForResource", call => ListTags(store, call));
        operations.Add(AwsXml.Sns, "ListSubscriptionsByTopic", call => List(store, call));

        MapLink(ConfirmationPath, "Token", store.Confirm, "The subscription is confirmed.");
        MapLink(UnsubscribePath, "SubscriptionArn", store.Unsubscribe, "You are unsubscribed.");

        // As on AWS, the link requires no signature, because the recipient of the email has no AWS credentials.
        void MapLink(string path, string field, Func<string, bool> action, string successMessage) => app.MapGet(path, async context =>
        {
            var isDone = world.Do(() => action($"{context.Request.Query[field]}"));
            await world.State.SavedAsync();
            context.Response.StatusCode = isDone ? StatusCodes.Status200OK : StatusCodes.Status400BadRequest;
            var text = isDone ? successMessage : "This link is invalid, has expired or has already been used.";
            await context.Response.WriteAsync($"{text}\n", context.RequestAborted);
        });
    }

    private static object ListTags(TopicStore store, AwsRequest call)
    {
        var topic = store.Find(call.Required("ResourceArn", InvalidParameter))
            ?? throw new AwsException("ResourceNotFound", "Resource does not exist", StatusCodes.Status404NotFound);
        var tags = call.World.Get<IAppliedTags>().OfTopic(topic.Arn.Split(':')[^1]);
        return new { Tags = tags.Select(tag => new { tag.Key, tag.Value }) };
    }

    private static object List(TopicStore store, AwsRequest call)
    {
        var topic = store.Find(call.Required("TopicArn", InvalidParameter))
            ?? throw new AwsException("NotFound", TopicStore.NoSuchTopic, StatusCodes.Status404NotFound);
        var (page, next) = call.Page(store.SubscriptionsOf(topic.Arn), Paging, PageSize);
        return new
        {
            Subscriptions = page.Select(each => new
            {
                SubscriptionArn = each.Token is null ? each.Arn : "PendingConfirmation",
                Owner = World.Account,
                each.To.Protocol,
                each.To.Endpoint,
                TopicArn = topic.Arn,
            }),
            NextToken = next,
        };
    }
}
