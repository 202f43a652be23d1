using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Settings that must be equal on two servers, or large enough, before one can be cloned from the other.</summary>
public sealed record CloneFacts(
    string CharacterSet,
    string Collation,
    string PageSize,
    string DataFilePath,
    string LowerCase,
    long MaxAllowedPacket);

/// <summary>How many bytes a clone of this server's data needs, and how many this server's disk has for a clone.</summary>
public sealed record DataSize(long Data, long Room);

/// <summary>
/// What MySQL's CLONE refuses (https://dev.mysql.com/doc/refman/9.7/en/clone-plugin-remote.html). It is checked before any data is deleted
/// for a clone.
/// </summary>
internal static class CloneRules
{
    /// <summary>The minimum max_allowed_packet for a clone, on both servers.</summary>
    public const long MinPacket = 2 * 1024 * 1024;

    /// <summary>Every known reason why a server cannot be cloned from the donor; empty: none.</summary>
    public static ImmutableArray<string> Against(
        MysqldStatus own, string ownName, MysqldStatus donor, string donorName)
    {
        var found = ImmutableArray.CreateBuilder<string>();
        if (MysqlVersions.CompareSeries(own.Version, donor.Version) != 0)
        {
            found.Add(
                $"{ownName} runs MySQL {own.Version} and {donorName} {donor.Version}:"
                    + " the series must be the same");
        }

        if (own.ForClone is not { } mine || donor.ForClone is not { } theirs)
        {
            return found.ToImmutable();
        }

        (string Name, string Own, string Donor)[] alike =
        [
            ("character_set_server", mine.CharacterSet, theirs.CharacterSet),
            ("collation_server", mine.Collation, theirs.Collation),
            ("innodb_page_size", mine.PageSize, theirs.PageSize),
            ("innodb_data_file_path", mine.DataFilePath, theirs.DataFilePath),
            ("lower_case_table_names", mine.LowerCase, theirs.LowerCase),
        ];
        found.AddRange(alike.Where(s => s.Own != s.Donor).Select(s =>
            $"{s.Name} is {s.Own} on {ownName} and {s.Donor} on {donorName}: it must be the same"));
        (string Name, long MaxAllowedPacket)[] packets =
            [(ownName, mine.MaxAllowedPacket), (donorName, theirs.MaxAllowedPacket)];
        found.AddRange(packets
            .Where(s => s.MaxAllowedPacket < MinPacket)
            .Select(s => string.Create(
                CultureInfo.InvariantCulture,
                $"max_allowed_packet is {s.MaxAllowedPacket} on {s.Name}: at least {MinPacket} is needed")));
        return found.ToImmutable();
    }

    /// <summary>
    /// Why the data does not fit; null: it does, as far as is known. MySQL would notice only when the disk is full, and by then the old
    /// data is deleted.
    /// </summary>
    public static string? Against(
        DataSize? own, string ownName, DataSize? donor, string donorName) =>
        own is not null && donor is not null && donor.Data > own.Room
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"{donorName} has {donor.Data >> 20} MiB of data, and the disk of {ownName} has room for {own.Room >> 20}")
            : null;

    /// <summary>Why this setting is refused for the whole cluster; null: it is allowed.</summary>
    public static string? Against(string setting, string value) =>
        setting == "max_allowed_packet" && BytesOf(value) is { } bytes && bytes < MinPacket
            ? string.Create(
                CultureInfo.InvariantCulture,
                $"max_allowed_packet={value}: no node could be cloned any more; use at least {MinPacket} (2M)")
            : null;

    /// <summary>
    /// Reads a size as mysqld does: 1M, 1024k, 1048576. Null: it is not a number, and mysqld has the better message for that.
    /// </summary>
    private static long? BytesOf(string value)
    {
        var text = value.Trim();
        if (text.Length == 0)
        {
            return null;
        }

        var power = "KMGT".IndexOf(char.ToUpperInvariant(text[^1]), StringComparison.Ordinal) + 1;
        var digits = power == 0 ? text : text[..^1];
        if (!long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return null;
        }

        var shift = 10 * power;
        var overflows = number > long.MaxValue >> shift;
        return overflows ? long.MaxValue : number << shift;
    }
}
