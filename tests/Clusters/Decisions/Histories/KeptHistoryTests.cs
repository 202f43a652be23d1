using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Histories;

[Trait(Tier.Name, Tier.Script)]
public sealed class KeptHistoryTests
{
    public static bool HasFile => !string.IsNullOrEmpty(KeptFile);

    private static string? KeptFile => Environment.GetEnvironmentVariable("HISTORY");

    [Fact(Skip = "run tests/judge-history", SkipUnless = nameof(HasFile))]
    public void A_kept_history_is_judged_again() => Assert.Empty(HistoryCheck.Check(HistoryFile.Read(KeptFile!)));
}
