namespace MySqlHa.Backups;

/// <summary>Fetches the parts of one copy, and verifies their hashes.</summary>
internal sealed class PartReader(BackupVault vault, string copyId, BaseCopy copy)
{
    /// <summary>Fills <paramref name="into"/>. Throws a <see cref="BackupDamagedException"/> that names the part.</summary>
    public async Task ReadAsync(int number, Memory<byte> into, CancellationToken cancellation)
    {
        var name = ObjectNames.Part(copyId, number);
        var packed = await StorageRetry.RunAsync(now => vault.ReadLargeAsync(name, now), cancellation)
            ?? throw Damaged("is missing");
        if (!PartCodec.TryUnpack(copy.Format, packed.Span, into.Span))
        {
            throw Damaged("is not a part of this copy, or is truncated");
        }

        if (PartCodec.Hash(into.Span) != copy.Parts[number])
        {
            throw Damaged("does not match the hash in this copy's manifest");
        }

        BackupDamagedException Damaged(string why) => new(
            $"{vault.Cluster}/{name}",
            $"{why}: this copy cannot be restored; try an earlier or later one");
    }
}
