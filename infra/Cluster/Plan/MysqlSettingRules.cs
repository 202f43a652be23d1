namespace MySqlHa.Infra.Plan;

/// <summary>Lets a program check settings of mysqld by the rules of the stack and the agent.</summary>
public static class MysqlSettingRules
{
    public static bool IsName(string name) => SettingNames.IsName(name);

    /// <summary>The name in lower case, with underscores.</summary>
    public static string Normal(string name) => SettingNames.Normal(name);

    /// <summary>Whether the agent sets this itself, however it is spelled.</summary>
    public static bool IsOwned(string name) => SettingNames.IsOwned(name);

    /// <summary>The allowed values, if this one skips disk syncs; otherwise null.</summary>
    public static string? Unsafe(string name, string value) => SettingNames.Unsafe(name, value);
}
