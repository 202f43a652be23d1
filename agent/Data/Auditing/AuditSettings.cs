using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Auditing;

/// <summary>The key <c>audit</c>, which has to be the same on every node.</summary>
public sealed record AuditSettings
{
    /// <summary>The settings of mysqld that belong to the agent while the audit is on.</summary>
    public static ImmutableArray<string> ServerSettings { get; } = ["general_log", "general_log_file", "log_output", "log_raw"];

    /// <summary>Each statement that names one of these is recorded.</summary>
    public ImmutableArray<TableName> Tables { get; init; } = [];

    /// <summary>How long records stay. Default: 400 days, so that a yearly audit finds a whole year.</summary>
    public TimeSpan Keep { get; init; } = TimeSpan.FromDays(400);
}
