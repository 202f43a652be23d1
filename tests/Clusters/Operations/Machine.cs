namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>The settings of a computer that its programs inherit, and that no result may depend on.</summary>
internal sealed record Machine(string Zone, string Locale)
{
    /// <summary>No two have the same offset. Some have summer time, one of them in January and by half an hour.</summary>
    public static IReadOnlyList<Machine> All { get; } =
    [
        new("America/Denver", "en_US.UTF-8"), new("Asia/Tokyo", "ja_JP.UTF-8"), new("Europe/Berlin", "de_DE.ISO-8859-1"),
        new("Australia/Lord_Howe", "C"), new("Europe/Istanbul", "tr_TR.UTF-8"), new("UTC", "C.UTF-8"), new("Asia/Riyadh", "ar_SA.UTF-8"),
    ];

    /// <summary>Runs the commands that start no node, such as <c>import</c> and <c>restore-schema</c>.</summary>
    public static Machine OfOperator { get; } = new("Asia/Kathmandu", "th_TH.UTF-8");

    public Dictionary<string, string> Variables => new() { ["TZ"] = Zone, ["LANG"] = Locale, ["LC_ALL"] = Locale };

    public override string ToString() => $"TZ={Zone} LANG={Locale} LC_ALL={Locale}";
}
