using Microsoft.AspNetCore.Builder;
using Quorum.LocalCloud.Foundation;
using Quorum.LocalCloud.Protocol;

namespace Quorum.LocalCloud.Iam;

/// <summary>
/// <c>/_quorum/calls</c>: the rights that all calls since this process began needed, each once with how often: what a role that makes these
/// calls on AWS must have. A call whose rights are not known here stands with an empty resource. <c>DELETE</c> begins anew.
/// </summary>
internal sealed class CallRecord
{
    /// <summary>Tasks and log streams get new ARNs all the time.</summary>
    private const int Most = 20_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, (string Who, Right Right, int Count)> _seen = new(StringComparer.Ordinal);
    private int _left;

    public void Map(WebApplication app)
    {
        app.MapOwn("GET", "calls", _ => Task.FromResult(Describe()));
        app.MapOwn("DELETE", "calls", _ =>
        {
            lock (_lock)
            {
                _seen.Clear();
                _left = 0;
            }
            return Task.FromResult(Describe());
        });
    }

    /// <param name="who">Name of the session's role; empty for the administrator.</param>
    /// <param name="action">Said where <paramref name="rights"/> are not known.</param>
    public void Add(string who, string action, IReadOnlyList<Right>? rights)
    {
        lock (_lock)
        {
            foreach (var right in rights ?? [new Right(action, "")])
            {
                var context = string.Join('\n', right.Context.OrderBy(pair => pair.Key, StringComparer.Ordinal));
                var key = $"{right.Action}\n{right.Resource}\n{who}\n{context}";
                if (_seen.Count >= Most && !_seen.ContainsKey(key)) _left++;
                else _seen[key] = (who, right, _seen.GetValueOrDefault(key).Count + 1);
            }
        }
    }

    private object Describe()
    {
        lock (_lock)
        {
            var calls = _seen.OrderBy(call => call.Key, StringComparer.Ordinal).Select(call => call.Value).Select(call => new
            {
                role = call.Who, action = call.Right.Action, resource = call.Right.Resource, context = call.Right.Context,
                count = call.Count,
            });
            return new { calls = calls.ToList(), leftOut = _left };
        }
    }
}
