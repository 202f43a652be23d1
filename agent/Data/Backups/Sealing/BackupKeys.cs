using System.Collections.Immutable;

namespace MySqlHa.Backups;

/// <summary>The first key encrypts new objects. All keys can decrypt existing ones.</summary>
public sealed class BackupKeys(ImmutableArray<BackupKey> keys)
{
    public ImmutableArray<BackupKey> All { get; } =
        keys.IsDefaultOrEmpty ? throw new ArgumentException("no key") : keys;

    public BackupKey First => All[0];

    internal BackupKey? Find(ReadOnlySpan<byte> id)
    {
        foreach (var key in All)
        {
            if (id.SequenceEqual(key.IdBytes))
            {
                return key;
            }
        }

        return null;
    }
}
