namespace MySqlHa.Backups;

/// <summary>
/// An object is not what this cluster wrote under this name: it was damaged, truncated, forged or renamed, or it is encrypted with a key
/// that is not available. The message names the object.
/// </summary>
public sealed class BackupDamagedException(string name, string why) : Exception($"'{name}' {why}")
{
    public string Name { get; } = name;

    /// <summary>Takes a damaged object for a missing one.</summary>
    internal static async Task<T?> OrNullAsync<T>(Task<T?> reading) where T : class
    {
        try
        {
            return await reading;
        }
        catch (BackupDamagedException)
        {
            return null;
        }
    }
}
