using CsCheck;
using Quorum.Base.Input.Settings;

namespace Quorum.Tests.Base.Input;

public sealed class JoinedNamesTests
{
    [Fact]
    public void Names_WithSeparatorsInside_AreReadBack() => Gen.String[Gen.Char["a+;*-"], 1, 6].Array[1, 4].Seeded().Sample(
        names => JoinedNames.Split(JoinedNames.Join(names)).SequenceEqual(names)
            && TypedText.SplitList(string.Join(", ", names.Select(name => JoinedNames.Join(name)))).SequenceEqual(names));
}
