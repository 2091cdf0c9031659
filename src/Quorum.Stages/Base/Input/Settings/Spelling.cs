namespace Quorum.Base.Input.Settings;

internal static class Spelling
{
    /// <summary>Returns how many letters must be added, removed or changed to turn one text into the other.</summary>
    public static int Distance(string a, string b)
    {
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var diagonal = row[0];
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                var afterAddOrRemove = Math.Min(row[j], row[j - 1]) + 1;
                var afterChange = diagonal + (a[i - 1] == b[j - 1] ? 0 : 1);
                diagonal = row[j];
                row[j] = Math.Min(afterAddOrRemove, afterChange);
            }
        }

        return row[^1];
    }
}
