namespace MySqlHa.Administration;

/// <summary>A request about elections failed, with one sentence for the user, or its result is unknown.</summary>
public sealed class ElectionException(string message, bool unknown = false) : Exception(message)
{
    /// <summary>Whether the result is unknown: it must be checked, or the request repeated, before anybody relies on it.</summary>
    public bool Unknown { get; } = unknown;
}
