using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// The manifest of a base copy, 'base/ID/manifest'. It is written last: without it the copy is incomplete. The files are concatenated in
/// this order, and the result is divided into parts of <see cref="PartLength"/> bytes, 'base/ID/NUMBER' from 0 on. Each part is compressed.
/// </summary>
public sealed record BaseCopy
{
    /// <summary>Only read. Releases up to 0.6.0 wrote it while the members' versions differed.</summary>
    public const int WithBrotli = 1;

    public const int WithZstandard = 2;

    /// <summary>The formats differ only in how parts are compressed.</summary>
    public int Format { get; init; } = WithBrotli;

    /// <summary>All transactions that the data contains.</summary>
    public required GtidSet Transactions { get; init; }

    public required DateTimeOffset Begun { get; init; }

    public required DateTimeOffset Ended { get; init; }

    /// <summary>The node whose data was copied.</summary>
    public required string Node { get; init; }

    /// <summary>The server's MySQL version, such as '8.4.7'.</summary>
    public required string Server { get; init; }

    /// <summary>
    /// The settings that a server needs to open the data: lower_case_table_names, innodb_page_size, innodb_data_file_path and the like.
    /// </summary>
    public required ImmutableSortedDictionary<string, string> Settings { get; init; }

    /// <summary>See <see cref="Replication.DataSettings"/>; null: not recorded.</summary>
    public ImmutableSortedDictionary<string, string>? DataSettings { get; init; }

    /// <summary>Only read. Release 0.6.0 wrote the cluster's settings here.</summary>
    public ImmutableSortedDictionary<string, string>? Configured { get; init; }

    /// <summary>Null: not recorded.</summary>
    public SettingsRecord? Record { get; init; }

    /// <summary>The leader's stop words of the tables that the copied node had yet to rebuild; null: none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ImmutableArray<TableStopWords>? StopWords { get; init; }

    public required ImmutableArray<CopiedFile> Files { get; init; }

    /// <summary>Folders that have no files: schemas without tables.</summary>
    public ImmutableArray<string> Folders { get; init; } = [];

    public int PartLength { get; init; } = 16 << 20;

    /// <summary>SHA-256 of each part before it was compressed, in hex.</summary>
    public required ImmutableArray<string> Parts { get; init; }

    /// <summary>The number of table pages whose checksums were verified.</summary>
    public long PagesChecked { get; init; }

    /// <summary>Tables whose pages could not be checked: compressed or encrypted ones.</summary>
    public ImmutableArray<string> NotChecked { get; init; } = [];
}

/// <param name="Path">Relative to the data directory, with '/': at most one folder deep.</param>
/// <param name="Length">In bytes.</param>
public sealed record CopiedFile(string Path, long Length);
