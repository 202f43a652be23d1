using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>The short form of the decision to do nothing, with its reason.</summary>
internal static class Holding
{
    /// <summary>Nothing is done now, for this reason.</summary>
    public static MysqldAction.Hold Hold(ReasonCode code, string text) => new(new Reason(code, text));
}
