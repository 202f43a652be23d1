using System.Collections.Immutable;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>Makes backup objects without a server. Their transactions have a GTID and a commit time, and no rows.</summary>
internal static class MadeUpBackups
{
    public static byte[] Events(IEnumerable<LoggedTransaction> transactions) =>
    [
        0xfe, .. "bin"u8, .. Event(15, new byte[100]),
        .. transactions.SelectMany(one => Event(
            33,
            [
                0, .. Guid.Parse(one.Source).ToByteArray(bigEndian: true), .. BitConverter.GetBytes(one.Number), 2, .. new byte[16],
                .. BitConverter.GetBytes(one.Committed.ToUnixTimeMilliseconds() * 1000), .. new byte[8],
            ])),
    ];

    public static byte[] Event(byte type, byte[] body) =>
        [0, 0, 0, 0, type, 0, 0, 0, 0, .. BitConverter.GetBytes(19 + body.Length), .. new byte[6], .. body];

    /// <summary>Writes a base copy whose parts have one byte each, and returns its id.</summary>
    public static async Task<string> CopyAsync(BackupVault vault, DateTimeOffset at, GtidSet transactions, int parts)
    {
        var (id, packed) = (FormattableString.Invariant($"{at.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-00000000"), new byte[16]);
        _ = System.IO.Compression.BrotliEncoder.TryCompress([7], packed, out var length);
        for (var part = 0; part < parts; part++)
        {
            await vault.WriteAsync(ObjectNames.Part(id, part), packed.AsMemory(0, length), CancellationToken.None);
        }

        var copy = new BaseCopy
        {
            Transactions = transactions, Begun = at, Ended = at, Node = "n", Server = "8.4.7", Files = [new CopiedFile("ibdata1", parts)],
            Settings = ImmutableSortedDictionary<string, string>.Empty, PartLength = 1,
            Parts = [.. Enumerable.Repeat(PartCodec.Hash([7]), parts)],
        };
        await CopyManifests.WriteAsync(vault, id, copy, CancellationToken.None);
        return id;
    }
}
