namespace MySqlHa.Model;

/// <summary>How an operator's request names another cluster.</summary>
public static class ClusterIdPrefix
{
    public const string Allowed = "the 32 hex digits of a cluster's id, or their beginning";

    public static bool IsValid(string text) => text.Length is > 0 and <= 32 && text.All(char.IsAsciiHexDigit);
}
