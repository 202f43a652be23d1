namespace MySqlHa.Model;

/// <summary>
/// The codes of this version's reasons, except the <see cref="RequestCodes"/>. The reference and <c>explain-code</c> are made from both.
/// </summary>
public static partial class ReasonCodes
{
    private static readonly HashSet<string> RoutineNames = [];

    // The steps that a healthy node takes with its mysqld. They appear only in its log.
    public static readonly ReasonCode Access = Routine("access");
    public static readonly ReasonCode Busy = Routine("busy");
    public static readonly ReasonCode Checked = Routine("checked");
    public static readonly ReasonCode Events = Routine("events");
    public static readonly ReasonCode Follow = Routine("follow");
    public static readonly ReasonCode Following = Routine("following");
    public static readonly ReasonCode ForgetSource = Routine("forget-source");
    public static readonly ReasonCode Leading = Routine("leading");
    public static readonly ReasonCode Marker = Routine("marker");
    public static readonly ReasonCode Open = Routine("open");
    public static readonly ReasonCode Promise = Routine("promise");
    public static readonly ReasonCode Promised = Routine("promised");
    public static readonly ReasonCode Promote = Routine("promote");
    public static readonly ReasonCode Start = Routine("start");
    public static readonly ReasonCode Whole = Routine("whole");

    // Changes of the voters. Their events have only the text.
    public static readonly ReasonCode Learner = Routine("learner");
    public static readonly ReasonCode Voter = Routine("voter");

    internal static IReadOnlyList<ReasonGroup> Groups =>
    [
        FailoverGroup, CandidatesGroup, HandoverGroup, HealthGroup,
        ReplicationGroup, DifferencesGroup, CloningGroup, BackupsGroup,
        MysqldGroup, IdentityGroup, JoiningGroup, VotesGroup,
        RequestCodes.AnswersGroup, RequestCodes.SettingsGroup, RequestCodes.RestartsGroup, RequestCodes.LinksAndUpgradesGroup,
    ];

    public static IEnumerable<ReasonDescription> Descriptions => Groups.SelectMany(g => g.Reasons);

    /// <summary>The names of those that users see.</summary>
    public static IEnumerable<string> All => Descriptions.SelectMany(reason => reason.Codes);

    public static ReasonDescription? Find(string code) =>
        Descriptions.FirstOrDefault(reason => reason.Codes.Contains(code));

    internal static bool IsRoutine(string code) => RoutineNames.Contains(code);

    private static ReasonCode Routine(string name)
    {
        _ = RoutineNames.Add(name);
        return new ReasonCode(name);
    }
}

/// <summary>One section of the reference, in the order of declaration.</summary>
internal sealed class ReasonGroup(string title)
{
    private readonly List<ReasonDescription> _reasons = [];

    public string Title => title;

    public IReadOnlyList<ReasonDescription> Reasons => _reasons;

    /// <param name="page">The page with the details, relative to docs/.</param>
    public ReasonCode Add(string name, string meaning, string remedy, string? page = null)
    {
        _reasons.Add(new ReasonDescription([name], meaning, remedy, page));
        return new ReasonCode(name);
    }

    /// <summary>Adds a code that shares the meaning and the remedy of the last one.</summary>
    public ReasonCode AddLikeLast(string name)
    {
        _reasons[^1] = _reasons[^1] with { Codes = [.. _reasons[^1].Codes, name] };
        return new ReasonCode(name);
    }
}

/// <summary>The meaning and the remedy of one code, or of several that share them.</summary>
/// <param name="Page">The page with the details, relative to docs/.</param>
public sealed record ReasonDescription(
    IReadOnlyList<string> Codes, string Meaning, string Remedy, string? Page = null);
