using CsCheck;

namespace Quorum.Testing;

internal static class SeededCases
{
    /// <summary>Derives all generated cases from <see cref="SampleSeed"/>. CsCheck's own seed determines only the first case.</summary>
    public static Gen<T> Seeded<T>(this Gen<T> cases) => new SeededGen<T>(cases);

    private sealed class SeededGen<T>(Gen<T> cases) : Gen<T>
    {
        private readonly PCG _random = new(1, SampleSeed.Value);

        public override T Generate(PCG pcg, Size? min, out Size size)
        {
            lock (_random) return cases.Generate(_random, min, out size);
        }
    }
}
