using System.Text.Json;
using Quorum.LocalCloud.Sns;
using Quorum.LocalCloud.Tests.Host;

namespace Quorum.LocalCloud.Tests.CloudWatch;

public sealed class TopicTests
{
    private static readonly Topic Topic = new("arn:aws:sns:eu-west-1:000000000000:alarms", Policy: null, KeyPolicy: null);
    private static readonly Recipient Ann = new(Topic.Arn, "email", "ann@example.org");

    [Theory]
    [InlineData(47, true)]
    [InlineData(49, false)]
    public async Task Link_OfSomeAge_ConfirmsForTwoDaysAndIsThenSentAnew(int hours, bool confirms)
    {
        await using var cloud = await TestCloud.StartAsync();
        var store = cloud.World.Get<TopicStore>();
        cloud.World.Do(() =>
        {
            var pending = new Subscription(Ann, $"{Topic.Arn}:1", cloud.World.UtcNow.AddHours(-hours), "token");
            store.Read(JsonSerializer.SerializeToElement(new { Topics = new[] { Topic }, Subscriptions = new[] { pending } }));

            Assert.Equal(confirms, store.Confirm("token"));
            store.Replace([Topic], [Ann]);
        });

        Assert.Equal(!confirms, File.Exists(Path.Combine(cloud.Folder, "mail", "ann@example.org.txt")));
    }
}
