using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Short forms for decisions.</summary>
internal static class Decisions
{
    /// <summary>Nothing is done now, for this reason.</summary>
    public static MysqldAction.Hold Hold(string code, string text) => new(new Reason(code, text));
}
