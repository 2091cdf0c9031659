using System.Text.Json.Serialization;
using Quorum.Drills;
using Quorum.Smoke;

namespace Quorum.Stories.Real;

[JsonConverter(typeof(JsonStringEnumConverter<Verdict>))]
public enum Verdict { Held, Broken, NotRun }

/// <summary>One row of the table: a promise, and what real nodes made of it.</summary>
/// <param name="Name">As given to <c>--trials</c>.</param>
/// <param name="Seconds">Of the step itself: the roll, the drill.</param>
/// <param name="Saw">What decided, in words and numbers; why it was broken or not run.</param>
/// <param name="Proof">Null where nothing was written.</param>
public sealed record ContainerTestRow(
    string Name, string Promise, Verdict Verdict, double Seconds, string Saw, ProofResult? Proof = null, DrillResult? Drill = null);

/// <summary>A step of a sequence on one cluster.</summary>
/// <param name="Run">Returns what it saw; throws <see cref="PromiseBrokenException"/> when the promise did not hold.</param>
/// <param name="Short">Part of the short run of CI.</param>
internal sealed record ContainerTest(string Name, string Promise, Func<TestLab, CancellationToken, Task<Sight>> Run, bool Short = false);

/// <param name="Seconds">Null: the whole step's time counts.</param>
internal sealed record Sight(string Saw, ProofResult? Proof = null, double? Seconds = null, DrillResult? Drill = null);

/// <summary>What a test needs does not exist here.</summary>
internal sealed class NotRunException(string message) : Exception(message);
