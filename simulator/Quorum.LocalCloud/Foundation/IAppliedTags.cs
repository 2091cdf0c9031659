namespace Quorum.LocalCloud.Foundation;

/// <summary>Gives the services the tags with which a stack has created their resources. An unknown name has no tags.</summary>
internal interface IAppliedTags
{
    IReadOnlyDictionary<string, string> OfEcsCluster(string name);

    IReadOnlyDictionary<string, string> OfAlarm(string name);

    IReadOnlyDictionary<string, string> OfTopic(string name);
}
