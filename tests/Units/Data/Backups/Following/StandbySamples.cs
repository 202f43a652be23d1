namespace MySqlHa.Tests.Units.Backups.Following;

/// <summary>What clusters with a standby have stored. Later versions must read it, so a sample is never changed.</summary>
internal static class StandbySamples
{
    public const string Turn = $$"""
        {"number":7,"primary":"b","generation":1,"stage":"Released","next":"a","final":"{{PrimaryLog.Source}}:1-9","refusal":"busy",
        "promotion":{"from":"a","planned":true,"start":{{Position}},"applied":{{Position}},"isExact":true},
        "standbys":["a"],"key":"0011223344556677"}
        """;

    public const string Note = $$"""
        {"status":{"cluster":"b","until":"{{Moment}}","idle":true,"equalAt":"{{Moment}}",
        "copying":"fetching","copyRuns":true,"problem":"late"},
        "login":{"user":"app","salt":"salt","password":"sample-password"},"root":"a","at":"{{Moment}}"}
        """;

    public const string Record = $$"""
        {"root":"a","phase":"Promoting","turn":{{Turn}},"revision":12,"epoch":3,"life":2,"position":{{Position}},
        "origin":"{{PrimaryLog.Source}}:1-2","copyCause":"a gap",
        "staged":{"node":"00000000000000000000000000000001","position":{{Position}},"mark":"{{PrimaryLog.Source}}:20"},
        "lost":{"transactions":"{{PrimaryLog.Source}}:6-7","first":"{{Moment}}","last":"{{Moment}}"},
        "claim":{"turn":{{Turn}},"resumes":"Following","forced":true},
        "login":{"salt":"salt","sealed":"c2FtcGxl"},"mark":"{{PrimaryLog.Source}}:21"}
        """;

    public const string Command = $$"""{"t":"standby","next":{{Record}} }""";

    private const string Moment = "2026-03-01T14:00:00+00:00";
    private const string Position = $$"""{"epoch":2,"number":40,"transactions":"{{PrimaryLog.Source}}:1-5","until":"{{Moment}}"}""";
}
