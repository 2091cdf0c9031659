using System.Text.RegularExpressions;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Oci;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Ecr;

/// <summary>Repositories and their settings.</summary>
internal static partial class RepositoryOperations
{
    private const string Invalid = "InvalidParameterException", Filters = "imageTagMutabilityExclusionFilters";
    private const int MaxExclusions = 5, MaxWildcards = 2;

    public static void Register(Action<string, Func<AwsRequest, object>> add, World world, RegistryStore store)
    {
        add("CreateRepository", r =>
        {
            var name = EcrArea.RepositoryOf(r);
            var key = r.Body["encryptionConfiguration"]?["kmsKey"]?.ToString();
            if (r.Body["encryptionConfiguration"]?["encryptionType"]?.ToString() is { } type && type != EncryptionWith(key))
                throw AwsException.NotModelled($"encryptionType {type}", Invalid);
            if (store.Repositories.ContainsKey(name))
                throw new AwsException(
                    "RepositoryAlreadyExistsException",
                    $"The repository with name '{name}' already exists in the registry with id '{World.Account}'");
            // Tags need a right of their own and mean nothing else here.
            var repository = new Repository
            {
                Name = name,
                Region = r.Region,
                CreatedAt = world.UtcNow,
                Mutability = Mutability(r),
                ScanOnPush = ScanOnPush(r),
                KmsKey = key,
            };
            store.Keep(repository);
            return new { repository = Show(repository) };
        });
        add("DescribeRepositories", r =>
        {
            var names = r.Texts("repositoryNames");
            var all = names.Count == 0 ? store.Repositories.Values.ToList() : [.. names.Select(name => store[name])];
            var (page, nextToken) = EcrArea.Page(r, all, isNamed: names.Count > 0);
            return new { repositories = page.Select(Show), nextToken };
        });
        add("DeleteRepository", r =>
        {
            var repository = store[EcrArea.RepositoryOf(r)];
            if (repository.Images.Count > 0 && !r.Flag("force"))
                throw new AwsException("RepositoryNotEmptyException", $"The repository '{repository.Name}' still has images");

            store.Delete(repository);
            return new { repository = Show(repository) };
        });
        add("TagResource", r =>
        {
            _ = store[r.Required("resourceArn", Invalid).Split(":repository/")[^1]];
            return new { };
        });
        add("PutImageTagMutability", r =>
        {
            r.Required("imageTagMutability", Invalid);
            return Change(r, repository => repository.Mutability = Mutability(r));
        });
        add("PutImageScanningConfiguration", r => Change(r, repository => repository.ScanOnPush = ScanOnPush(r)));
        add("PutLifecyclePolicy", r =>
        {
            var text = r.Required("lifecyclePolicyText", Invalid);
            try
            {
                LifecycleRules.Parse(text);
            }
            catch (FormatException e)
            {
                throw new AwsException(
                    Invalid,
                    "Invalid parameter at 'LifecyclePolicyText' failed to satisfy constraint: 'Lifecycle policy validation failure: "
                        + $"{e.Message}'");
            }
            return Change(r, repository => repository.LifecyclePolicy = text);
        });
        add("GetLifecyclePolicy", r => store[EcrArea.RepositoryOf(r)] is { LifecyclePolicy: { } policy }
            ? new { lifecyclePolicyText = policy }
            : throw new AwsException(
                "LifecyclePolicyNotFoundException",
                $"Lifecycle policy does not exist for the repository with name '{EcrArea.RepositoryOf(r)}' in the registry with id "
                    + $"'{World.Account}'"));

        object Change(AwsRequest r, Action<Repository> change)
        {
            var repository = store[EcrArea.RepositoryOf(r)];
            change(repository);
            store.Keep(repository);
            return new { registryId = World.Account, repositoryName = repository.Name };
        }

        object Show(Repository repository) => new
        {
            repositoryArn = $"arn:aws:ecr:{repository.Region}:{World.Account}:repository/{repository.Name}",
            registryId = World.Account,
            repositoryName = repository.Name,
            repositoryUri = $"127.0.0.1:{world.Port}/{repository.Name}",
            createdAt = repository.CreatedAt,
            imageTagMutability = repository.Mutability.Mode,
            imageTagMutabilityExclusionFilters = repository.Mutability.Exclusions.Count == 0
                ? null
                : repository.Mutability.Exclusions.Select(filter => new { filterType = "WILDCARD", filter }),
            imageScanningConfiguration = new { scanOnPush = repository.ScanOnPush },
            encryptionConfiguration = new { encryptionType = EncryptionWith(repository.KmsKey), kmsKey = repository.KmsKey },
        };
    }

    private static string EncryptionWith(string? key) => key is null ? "AES256" : "KMS";

    private static bool ScanOnPush(AwsRequest request) => (bool?)request.Body["imageScanningConfiguration"]?["scanOnPush"] == true;

    private static TagMutability Mutability(AwsRequest request)
    {
        var mode = request.Text("imageTagMutability") ?? TagMutability.Modes[0];
        var filters = request.Items(Filters);
        var takesFilters = mode.EndsWith("_WITH_EXCLUSION", StringComparison.Ordinal);
        var wrong = !TagMutability.Modes.Contains(mode) ? $"imageTagMutability must be one of {string.Join(", ", TagMutability.Modes)}."
            : takesFilters && filters.Count is < 1 or > MaxExclusions ? $"{mode} needs 1 to {MaxExclusions} {Filters}."
            : !takesFilters && filters.Count > 0 ? $"{Filters} cannot be given with {mode}."
            : filters.Any(each => $"{each!["filterType"]}" != "WILDCARD") ? "filterType must be WILDCARD."
            : null;
        var texts = filters.Select(each => $"{each!["filter"]}").ToList();
        if (texts.Find(text => !Filter.IsMatch(text) || text.Count(c => c == '*') > MaxWildcards) is { } bad)
            wrong ??= $"The filter '{bad}' must be 1 to 128 letters, digits, '.', '_', '-' and at most {MaxWildcards} '*'.";
        return wrong is null ? new(mode, texts) : throw new AwsException(Invalid, wrong);
    }

    [GeneratedRegex(@"^[a-zA-Z0-9._*-]{1,128}\z")]
    private static partial Regex Filter { get; }
}
