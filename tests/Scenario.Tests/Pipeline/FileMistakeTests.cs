namespace Quorum.Scenarios.Pipeline;

/// <summary>Tests what Plan says about mistakes that people commonly make in the image's files and in <c>cluster/</c>.</summary>
public sealed class FileMistakeTests : LabScenario
{
    private const string ConfigFolder = "images/elasticsearch/config", Dockerfile = "images/elasticsearch/Dockerfile";
    private const string Users = "cluster/users.yml", Templates = "cluster/index-templates";

    [Theory]
    [InlineData("action.destructive_requires_name: \"yes\"", "true or false")]
    [InlineData("bootstrap.memory_lock: 1", "true or false")]
    [InlineData("http.max_content_length: 200", "a size such as")]
    [InlineData("thread_pool.write.queue_size: 2,000", "a whole number")]
    [InlineData("indices.memory.index_buffer_size: 0.2", "a size or a percentage")]
    [InlineData("search.default_search_timeout: 30", "a time span")]
    public async Task Value_WithWhichNoNodeStarts_IsRefused(string line, string expected)
    {
        Lab.SetNodeSetting(line);

        var plan = await Lab.RunAsync("Plan");

        Assert.False(plan.Succeeded, plan.Output);
        Assert.Matches($@"elasticsearch.yml line \d+: {line.Split(':')[0]} .*→ write {expected}", plan.Output);
    }

    [Fact]
    public async Task Values_ThatNodesAccept_AreDeployedWithoutAWarning()
    {
        string[] lines =
        [
            "action.destructive_requires_name: yes", "http.compression: Off", "http.cors.enabled: FALSE", "node.store.allow_mmap: \"true\"",
            "http.max_content_length: 0.5G", "thread_pool.write.queue_size: ${QUEUE:2000}", "path.repo: /usr/share/elasticsearch/backups",
            "xpack.security.authc.anonymous.roles: []",
        ];
        foreach (var line in lines) Lab.SetNodeSetting(line);

        Assert.DoesNotContain("elasticsearch.yml line", (await Lab.MustAsync("Deploy")).Output);
    }

    [Fact]
    public async Task Value_InAVersionWithoutAListOfItsOwn_IsOnlyWarnedOf()
    {
        Lab.Set("ElasticsearchVersion", "8.18.8");
        Lab.SetNodeSetting("http.max_content_length: 200");

        Assert.Matches("warning: .*http.max_content_length .*write a size", (await Lab.MustAsync("Plan")).Output);
    }

    [Fact]
    public async Task Value_InAnEnvStep_IsWarnedOf()
    {
        File.AppendAllText(Lab.PathOf(Dockerfile), "ENV http.max_content_length=200\n");

        Assert.Matches("warning: .*Dockerfile line .*http.max_content_length .*write a size", (await Lab.MustAsync("Plan")).Output);
    }

    [Fact]
    [Trait(Tier.Name, Tier.EveryCommit)]
    public async Task Value_ThatTheDockerfileMayChange_IsWarnedOfAndStopsTheNode()
    {
        File.AppendAllText(Lab.PathOf(Dockerfile), "RUN true\n");
        Lab.SetNodeSetting("http.max_content_length: 200");

        var plan = await Lab.MustAsync("Plan");
        var deployment = await Lab.RunAsync("Deploy");

        Assert.False(deployment.Succeeded, deployment.Output);
        Assert.Matches("warning: .*http.max_content_length .*write a size", plan.Output);
    }

    [Theory]
    [InlineData("Elasticsearch.yml")]
    [InlineData("elasticsearch.YML")]
    [InlineData("elasticsearch.yml.txt")]
    [InlineData("prod/elasticsearch.yml")]
    [InlineData("Log4j2.properties")]
    public async Task File_ThatNoNodeReads_IsRefusedUnlessTheDockerfileMayUseIt(string name)
    {
        // On Windows and macOS, the names that differ only in case would be one file.
        File.Delete(Lab.ConfigPath);
        Lab.Copy.Write($"{ConfigFolder}/{name}", "# Nothing yet\n");

        var refused = await Lab.RunAsync("Plan");
        File.AppendAllText(Lab.PathOf(Dockerfile), "RUN true\n");

        Assert.False(refused.Succeeded, refused.Output);
        Assert.Contains($"config/{name}: Elasticsearch does not read", refused.Output);
        Assert.Matches($"warning: .*config/{name}: Elasticsearch does not read", (await Lab.MustAsync("Plan")).Output);
    }

    [Theory]
    [InlineData("path.repo: /mnt/backups")]
    [InlineData("path.repo: [/tmp/backups, /mnt/backups]")]
    [InlineData("path.shared_data: /mnt/backups")]
    public async Task Folder_ThatTheImageLacks_IsWarnedOf(string line)
    {
        Lab.SetNodeSetting(line);

        Assert.Matches("warning: .*/mnt/backups.*would not start", (await Lab.MustAsync("Plan")).Output);
    }

    [Theory]
    [InlineData("shop-products-*", "shop-*", 2, true)]
    [InlineData("shop-books", "shop-*", 2, true)]
    [InlineData("shop-*", "sh*", 2, true)]
    [InlineData("shop-*-2026", "*-2026", 2, true)]
    [InlineData("shop-products-*", "shop-*", 0, false)]
    [InlineData("shop*", "shop-*", 2, false)]
    [InlineData("shop-products-*", "shop-*-old", 2, false)]
    public async Task Template_WithinThePatternOfAnother_IsRefusedIfItsPriorityIsLower(
        string pattern, string otherPattern, int otherPriority, bool isHidden)
    {
        Lab.Copy.Write($"{Templates}/products.yml", $"index_patterns: [\"orders\", \"{pattern}\"]\npriority: 1\n");
        Lab.Copy.Write($"{Templates}/shop.yml", $"index_patterns: [\"carts\", \"{otherPattern}\"]\npriority: {otherPriority}\n");

        var plan = await Lab.RunAsync("Plan");

        Assert.Equal(!isHidden, plan.Succeeded);
        Assert.Equal(isHidden, plan.Output.Contains($"does not apply to {pattern}, because index template shop has a higher priority"));
    }

    [Fact]
    public async Task Template_IsHiddenByOneMadeByHand_ButNotByOneThatIsBeingRemoved()
    {
        Lab.Copy.Write($"{Templates}/old.yml", "index_patterns: [\"carts-*\"]\npriority: 5\n");
        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/_index_template/manual", """{"index_patterns":["shop-*"],"priority":5}""");
        File.Delete(Lab.PathOf($"{Templates}/old.yml"));
        Lab.Copy.Write($"{Templates}/new.yml", "index_patterns: [\"carts-*\", \"shop-books\"]\n");

        var plan = await Lab.RunAsync("Plan");

        Assert.False(plan.Succeeded, plan.Output);
        Assert.Contains("does not apply to shop-books", plan.Output);
        Assert.DoesNotContain("does not apply to carts-*", plan.Output);
    }

    [Fact]
    public async Task Templates_OfAllTaskPagesTogether_EachApplyToTheirIndices()
    {
        var files = ((string[])["replicas", "synonyms", "warm-tier"]).SelectMany(name => new Page($"docs/tasks/{name}.md").Files);
        foreach (var (path, text) in files.Where(file => file.Key.StartsWith("cluster/", StringComparison.Ordinal)))
            Lab.Copy.Write(path, text);

        await Lab.MustAsync("Deploy");
        await Lab.SendAsync("PUT", "/shop-products-1");
        await Lab.SendAsync("PUT", "/shop-events-1");

        Assert.Contains("with_synonyms", await Lab.SendAsync("GET", "/shop-products-1/_mapping"));
        Assert.Contains("lifecycle", await Lab.SendAsync("GET", "/shop-events-1/_settings"));
    }

    [Theory]
    [InlineData("cluster/synonyms/shop.txt")]
    [InlineData($"{ConfigFolder}/analysis/synonyms.txt")]
    public async Task SynonymFile_WithConflictMarkersOrATrailingComment_IsReportedByLine(string path)
    {
        string[] lines =
        [
            "# Rules # of the shop", "c#, c sharp", "<<<<<<< HEAD", "tv, television", "=======", "tv, telly", ">>>>>>> main",
            "couch, sofa # furniture", "hashtag, #tag",
        ];
        Lab.Copy.Write(path, string.Join('\n', lines));

        var plan = (await Lab.RunAsync("Plan")).Output;

        Assert.Matches($"(?<!warning: ){path} line 3: .*conflict marker", plan);
        Assert.Matches($"(?<!warning: ){path} line 8: .*comment", plan);
        Assert.DoesNotMatch($"{path} line [1249]", plan);
    }

    [Theory]
    [InlineData("cluster/scripts/find.mustache")]
    [InlineData($"{ConfigFolder}/stopwords.txt")]
    public async Task OtherTextFile_WithConflictMarkers_IsRefused(string path)
    {
        Lab.Copy.Write(path, "{ \"a # b\":\n<<<<<<< HEAD\n1\n=======\n2\n>>>>>>> main\n}\n");

        var plan = (await Lab.RunAsync("Plan")).Output;

        Assert.Matches($"(?<!warning: ){path} line 2: .*conflict marker", plan);
        Assert.DoesNotContain($"{path} line 1", plan);
    }

    [Theory]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n  read: [b]\n  api_key:\n", "line 5: api_key .*has no value")]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n  roles: [viewer]\n  read:\n", "line 5: read .*has no value")]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n  read: [b]\ncyd:\n", "line 5: .*cyd has no value")]
    [InlineData(Users, "ann:\n  read:\n    - a\n    - b\n    -\n", "line 5: .*read.* has no value")]
    [InlineData("cluster/settings.yml", "persistent:\n  search.max_buckets: 9\n  action.auto_create_index:\n", "line 3: .*has no value")]
    [InlineData($"{Templates}/a.yml", "index_patterns: [a]\nversion: 1\ntemplate:\n", "line 3: template .*has no value")]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n  read:\u00A0[b]\n", "line 4: .*non-breaking space")]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n  read: \u00A0[b]\n", "line 4: .*non-breaking space")]
    [InlineData(Users, "ann:\n  read: [a]\nbob:\n\u00A0\u00A0read: [b]\n", "line 4: .*non-breaking space")]
    public async Task EmptyValueOrPastedSpace_IsReportedAtItsLineAndNowhereElse(string path, string text, string pattern)
    {
        Lab.Copy.Write(path, text);

        var plan = await Lab.RunAsync("Plan");

        Assert.False(plan.Succeeded, plan.Output);
        Assert.Matches($"{path} {pattern}", plan.Output);
        Assert.DoesNotMatch($"{path}(?! {pattern.Split(':')[0]})", plan.Output);
    }

    [Theory]
    [InlineData("template:\n  settings:\n    number_of_replicas: VALUE", "only the way that its file writes a value has changed")]
    [InlineData("_meta:\n  revision: VALUE", "_meta.revision: 1 → \"1\"")]
    public async Task Number_ThatGetsQuotes_IsExplainedBelowTheUpdate(string text, string explanation)
    {
        var template = $"index_patterns: [\"shop-*\"]\n{text}\n";
        Lab.Copy.Write($"{Templates}/shop.yml", template.Replace("VALUE", "1"));
        await Lab.MustAsync("Deploy");
        Lab.Copy.Write($"{Templates}/shop.yml", template.Replace("VALUE", "\"1\""));

        Assert.Matches($@"update index template shop\s+{explanation}", (await Lab.MustAsync("Plan")).Output);
    }
}
