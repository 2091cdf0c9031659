using Quorum.Foundation;

namespace Quorum.Features.Status;

/// <summary>The wording that the parts of the <see cref="Diagnosis"/> share.</summary>
internal static class DiagnosisText
{
    public const string SlotPage = "slot-will-not-start";

    private const int MaxShown = 8;

    public static Remedy WaitAndCheck => $"wait, then run {Advice.Status}";

    public static string Names(IEnumerable<SlotSymptoms> slots) => FormatList(slots.Select(slot => slot.Name));

    public static string FormatList(IEnumerable<string> names) => Words.List(names, MaxShown);
}
