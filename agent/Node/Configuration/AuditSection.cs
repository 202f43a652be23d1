using System.Diagnostics.CodeAnalysis;
using MySqlHa.Auditing;
using MySqlHa.Model;

namespace MySqlHa.Configuration;

/// <summary>Reads and checks the key <c>audit</c> of agent.yaml.</summary>
public static class AuditSection
{
    public const string Tables = "a schema and a table without quotes or wildcards, like shop.customers";

    private const string Name = "audit";
    private const string Allowed = "true, false, or a mapping with optional keys tables, keep";
    private const string Times = "a duration from 1d to 3660d, like 400d";
    private const int LongestName = 64;

    public static bool TryTable(string text, [MaybeNullWhen(false)] out TableName value)
    {
        value = text.Split('.') is [var schema, var table] && IsName(schema) && IsName(table) ? new TableName(schema, table) : null;
        return value is not null;

        static bool IsName(string name) =>
            name.Length is > 0 and <= LongestName && name == name.Trim() && !name.Any(c => char.IsControl(c) || "`\"'*%,".Contains(c));
    }

    /// <summary>Null: the audit is off.</summary>
    /// <param name="settings">The node's own settings of mysqld.</param>
    internal static AuditSettings? Read(OptionsReader read, IReadOnlyDictionary<string, string> settings)
    {
        var audit = new AuditSettings();
        if (read.IsMapping(Name) && read.Map(Name, ConfigurationKeys.In(Name), Allowed) is { } given)
        {
            audit = new AuditSettings
            {
                Tables = [.. given.List<TableName>("tables", TryTable, Tables).Distinct()],
                Keep = given.Optional("keep", TryKeep, Times, audit.Keep),
            };
        }
        else if (!read.Optional(Name, ValueText.TrySwitch, Allowed, false))
        {
            return null;
        }

        if (!read.Has("backup"))
        {
            read.Refuse(Name, "needs the key 'backup', because its records are kept there", "this key together with backup");
        }

        foreach (var (key, value) in settings)
        {
            var name = ClusterWideSettings.Bare(key);
            if (AuditSettings.ServerSettings.Contains(name) && (name, value.ToUpperInvariant()) != ("log_output", "FILE"))
            {
                read.Refuse(Name, $"cannot be combined with the setting {key}, because it needs the general log", "only one of the two");
            }
        }

        return audit;
    }

    private static bool TryKeep(string text, out TimeSpan value) =>
        DurationText.TryParse(text, TimeSpan.FromDays(3660), out value) && value >= TimeSpan.FromDays(1);
}
