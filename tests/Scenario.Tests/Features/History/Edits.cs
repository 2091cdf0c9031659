using System.Globalization;
using System.Text.Json.Nodes;
using Quorum.Base.Input.Settings;
using Quorum.Base.Stack.Pinning;
using Quorum.Features.Declarations;
using Quorum.Features.Images.Pinning;
using Quorum.Infra.Config;

namespace Quorum.Scenarios.Features.History;

/// <summary>The file changes of one commit. They are always valid input, although Deploy may refuse to apply them.</summary>
/// <param name="Name">The name of the setting or file, plus the value unless it is derived automatically.</param>
internal sealed record Edit(string Name, Action<Lab> Apply)
{
    /// <summary>Another edit that this edit needs in order to take effect. <see cref="Apply"/> applies both.</summary>
    public Edit? Prerequisite { get; private init; }

    public Edit WithPrerequisite(Edit prerequisite) => new(Name, prerequisite.Apply + Apply) { Prerequisite = prerequisite };

    public override string ToString() => Name;
}

/// <summary>
/// Provides edits for every setting of the schema, for the image's files and for <c>cluster/</c>. A new setting's value is derived from its
/// example, type, range or choices. If no value can be derived, <see cref="UncoveredNames"/> lists the setting.
/// </summary>
internal static class Edits
{
    private const string GroupKeyPrefix = "NodeGroups.", Account = "000000000000", SubnetPrefix = "subnet-0123456789abcde";

    /// <summary>The cluster to which the edits apply. It has a deploy role.</summary>
    public static readonly Shape StartShape = Shape.Empty
        .With(("InfraOptions", "gitHubRepository=octo-org@1234/octo-repo@5678"))
        .Then("deployed", lab => lab.MustAsync("Deploy"));

    /// <summary>The settings that have no edit, each with the reason.</summary>
    public static readonly Dictionary<string, string> ExcludedSettings = new()
    {
        ["Cloud"] = "a lab in memory has only the embedded AWS",
        ["LocalPort"] = "the lab chooses it",
        ["LocalRuntime"] = "a lab in memory has only simulated nodes",
        ["ClusterAccess"] = "the bastion's shell needs a process",
        ["SessionPlugin"] = "the tunnel needs a process",
        ["kibanaTargetGroup"] = "it needs a team's own load balancer, which KibanaAddressTests makes",
        ["ZoneCount"] = "it has one allowed value",
    };

    /// <summary>Sample values that cannot be derived from the schema. A sample may also set a second option.</summary>
    private static readonly Dictionary<string, string[]> Samples = new()
    {
        ["ClusterName"] = ["quorum-other"],
        ["DeployRegion"] = ["eu-west-1"],
        ["NewRegion"] = ["eu-central-9"],
        ["DeployAccount"] = ["111111111111"],
        ["SlotInstanceType"] = ["m6i.xlarge", "c6i.xlarge"],
        ["NodeGroups"] = ["""{"data":{}}""", """{"data":{},"cold":{"Roles":"data_cold","Count":1}}"""],
        ["VpcCidr"] = ["10.43.0.0/16"],
        ["RepositoryName"] = ["search/elasticsearch"],
        ["ElasticsearchVersion"] = ["8.17.3", Lab.DefaultVersion, "9.5.0", Lab.NextMajor],
        ["BaseImage"] = ["registry.example.org/elasticsearch:8.17.2"],
        ["ElasticsearchYml"] = ["elasticsearch.own.yml"],
        ["ClusterFilesOf"] = ["lender"],
        ["Kibana"] = ["true"],
        ["SkipRules"] = ["bastion"],
        ["AllowVersions"] = ["released-earlier"],
        ["dedicatedMasters"] = ["true"],
        ["vpcId"] = [$"vpc-0123456789abcdef0;subnetIds={SubnetPrefix}f0,{SubnetPrefix}f1,{SubnetPrefix}f2"],
        ["subnetIds"] = [$"{SubnetPrefix}f3,{SubnetPrefix}f4,{SubnetPrefix}f5"],
        ["loadBalancer"] = ["true"],
        ["kmsKey"] = ["own", $"arn:aws:kms:eu-central-1:{Account}:key/company"],
        ["httpsCertificate"] = [$"/quorum/{Lab.ClusterName}/https"],
        ["permissionsBoundary"] = ["off", $"arn:aws:iam::{Account}:policy/company"],
        ["allow"] = ["es-z9-data"],
        ["refresh"] = ["false"],
        [$"{GroupKeyPrefix}Roles"] = ["\"master data ingest\""],
        [$"{GroupKeyPrefix}PerZone"] = ["2"],
        [$"{GroupKeyPrefix}Count"] = ["4"],
        [$"{GroupKeyPrefix}InstanceType"] = ["\"m6i.xlarge\""],
        [$"{GroupKeyPrefix}Heap"] = ["\"2g\""],
        [$"{GroupKeyPrefix}Attributes"] = ["""{"storage":"fast"}"""],
        [$"{GroupKeyPrefix}LoadBalancer"] = ["false"],
    };

    /// <summary>The files that a setting's sample value refers to.</summary>
    private static readonly Dictionary<string, (string Path, string Text)[]> ReferencedFiles = new()
    {
        ["ElasticsearchYml"] = [("images/elasticsearch/elasticsearch.own.yml", "indices.memory.index_buffer_size: 20%")],
        ["ClusterFilesOf"] =
            [(".nuke/parameters.lender.json", "{}"), ("cluster/ilm/lent.lender.json", """{"policy":{"phases":{}}}""")],
    };

    /// <summary>One definition of each kind. The # is a placeholder for a number that a second commit changes.</summary>
    private static readonly Dictionary<string, string> Definitions = new()
    {
        ["settings"] = """{"persistent":{"search.max_buckets":2000#}}""",
        ["slm"] = """{"schedule":"0 # 12 * * ?","name":"<noon-{now/d}>","repository":"quorum"}""",
        ["ilm"] = """{"policy":{"phases":{"delete":{"min_age":"#0d","actions":{"delete":{}}}}}}""",
        ["synonyms"] = """{"synonyms_set":[{"synonyms":"tv, channel#"}]}""",
        ["scripts"] = """{"script":{"lang":"mustache","source":{"size":#}}}""",
        ["ingest"] = """{"processors":[{"set":{"field":"edition","value":#}}]}""",
        ["component-templates"] = """{"template":{"settings":{"number_of_shards":#}}}""",
        ["index-templates"] = """{"index_patterns":["shop-*"],"template":{"settings":{"number_of_shards":#}}}""",
        ["roles"] = """{"indices":[{"names":["shop-#"],"privileges":["read"]}]}""",
        ["users"] = """{"ada":{"read":["shop-#"]}}""",
    };

    public static IReadOnlyList<Edit> All { get; } = [.. Schema.SelectMany(EditsOf), .. FileEdits(), .. ClusterFolderEdits()];

    /// <summary>The settings and the kinds of definition that have no edit and are not explicitly excluded.</summary>
    public static IEnumerable<string> UncoveredNames =>
    [
        .. Schema.Where(key => !EditsOf(key).Any()).Select(key => key.Name).Except(ExcludedSettings.Keys),
        .. Kind.InApplyOrder.Select(kind => kind.Folder).Except(Definitions.Keys),
    ];

    private static IEnumerable<Key> Schema =>
    [
        .. Setting.All.Select(setting => new Key(
            setting.Parameter, setting.Format, setting.Property.GetValue, (lab, value) => lab.Set(setting.Parameter, value))),
        .. InfraOptions.Keys.Select(key => new Key(
            key,
            InfraOptions.FormatOf(key)!,
            settings => InfraConfigKeys.Find(key)?.Get(settings.Infra),
            (lab, value) => SetOption(lab, key, value))),
        .. NodeGroup.Keys.Select(key => new Key(
            GroupKeyPrefix + key.Name,
            ValueForm.Of(key),
            settings => typeof(SlotSpec).GetProperty(key.Name)?.GetValue(settings.Infra.Slots[0]),
            (lab, value) => SetInGroup(lab, key.Name, value))),
    ];

    /// <summary>Returns the edit with this exact name, or the first edit of the setting or file with this name.</summary>
    public static Edit FindByName(string name) => All.First(edit => edit.Name == name || edit.Name.Split('=')[0] == name);

    private static IEnumerable<Edit> EditsOf(Key key)
    {
        if (ExcludedSettings.ContainsKey(key.Name)) return [];

        var option = InfraConfigKeys.Find(key.Name)?.Option;
        var example = option?.Example?.Replace("123456789012", Account);
        var values = Samples.GetValueOrDefault(key.Name) ?? (example is null ? null : [example]);
        var edits = values is not null
            ? values.Select(value => new Edit($"{key.Name}={value}", lab => key.Set(lab, value)))
            : DerivedEdits(key);
        if (ReferencedFiles.TryGetValue(key.Name, out var files))
            return edits.Select(edit => edit with { Apply = edit.Apply + (lab => WriteAll(lab, files)) });
        if (option?.RequiresKey is not { } requiredKey) return edits;

        var prerequisite = EditsOf(Schema.Single(each => each.Name == (Setting.FindByKey(requiredKey)?.Parameter ?? requiredKey))).First();
        return edits.Select(edit => edit.WithPrerequisite(prerequisite));
    }

    private static void WriteAll(Lab lab, (string Path, string Text)[] files)
    {
        foreach (var (path, text) in files) lab.Copy.Write(path, text);
    }

    private static IEnumerable<Edit> DerivedEdits(Key key)
    {
        var choices = key.Format.Type == typeof(bool) ? ["false", "true"] : key.Format.Choices;
        if (choices is not null) return [EditTo(current => choices.SkipWhile(each => each != current).ElementAtOrDefault(1) ?? choices[0])];
        if (key.Format.Range is not { } range) return [];

        return [EditTo(current => $"{(current == "" ? range.Min : int.Parse(current, CultureInfo.InvariantCulture)) + 1}")];

        Edit EditTo(Func<string, string> nextValue) =>
            new(key.Name, lab => key.Set(lab, nextValue($"{key.Read(lab.Settings)}".ToLowerInvariant())));
    }

    private static IEnumerable<Edit> FileEdits()
    {
        const string image = "images/elasticsearch";
        yield return new("elasticsearch.yml", lab => lab.ConfigureRecovery("70mb"));
        yield return Append($"{image}/config/jvm.options.d/quorum.options", "-XX:MaxGCPauseMillis=300");
        yield return Append($"{image}/config/analysis/synonyms.txt", "novel, book");
        yield return Append($"{image}/plugins.txt", "analysis-icu");
        yield return Append($"{image}/Dockerfile", "LABEL org.example.team=search");
        yield return Append($"{image}/.dockerignore", "*.bak");
        yield return Append("README.md", "The search of the shop.");
        yield return new("base.lock.json", lab =>
            BaseLock.Write(lab.Root, lab.Settings.BaseImage, $"sha256:{new string('b', 64)}", lab.Clock.Now));
        yield return new("ami.lock.json", lab =>
            AmiLock.Write(lab.Root, lab.Profile, new(lab.Settings.Region, "x86_64", "ami-0123456789abcdef1", "2026-12-01")));

        static Edit Append(string file, string line) => new(Path.GetFileName(file), lab =>
            lab.Copy.Write(file, (File.Exists(lab.PathOf(file)) ? File.ReadAllText(lab.PathOf(file)) : "") + $"{line}\n"));
    }

    private static IEnumerable<Edit> ClusterFolderEdits()
    {
        foreach (var kind in Kind.InApplyOrder.Where(kind => Definitions.ContainsKey(kind.Folder)))
        {
            var file = kind.SharesOneFile ? $"cluster/{kind.Folder}.json" : $"cluster/{kind.Folder}/shop.json";
            var added = new Edit($"cluster/{kind.Folder}", lab => Write(lab, '1'));
            yield return added;
            yield return new Edit($"{added.Name}=changed", lab => Write(lab, '2')).WithPrerequisite(added);

            void Write(Lab lab, char number) => lab.Copy.Write(file, Definitions[kind.Folder].Replace('#', number));
        }
    }

    public static void SetOption(Lab lab, string key, string value) =>
        lab.Set(InfraOptions.Parameter, InfraOptions.Merge([lab.Copy.Parameter(InfraOptions.Parameter), $"{key}={value}"]));

    private static void SetInGroup(Lab lab, string key, string json)
    {
        var groups = JsonNode.Parse(lab.Copy.Parameter("NodeGroups") ?? """{"data":{}}""")!;
        groups[NodeGroup.Data]![key] = JsonNode.Parse(json);
        lab.Set("NodeGroups", groups.ToJsonString());
    }

    /// <summary>A parameter, a key of <c>InfraOptions</c>, or a key of a node group.</summary>
    private sealed record Key(string Name, ValueForm Format, Func<QuorumSettings, object?> Read, Action<Lab, string> Set);
}
