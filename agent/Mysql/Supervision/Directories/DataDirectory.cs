using System.Text.Json;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>The state of the data directory.</summary>
public enum DataDirectoryState
{
    Missing,
    Empty,

    /// <summary>Created or adopted by the agent, and complete.</summary>
    OurData,

    /// <summary>Not created by the agent: never changed.</summary>
    ForeignData,

    /// <summary>The agent's, but its creation or a clone was not completed: it may be created again, and must not be served.</summary>
    HalfInitialised,
}

/// <summary>
/// The data directory and the agent's mark in it (mysqlha.json). The mark distinguishes the agent's data from other data, and complete data
/// from an incomplete clone. It is synced, with its directory, before the operation that it announces.
/// </summary>
public static class DataDirectory
{
    private const string MarkName = "mysqlha.json";

    public static DataDirectoryState Inspect(string directory)
    {
        if (!Directory.Exists(directory))
        {
            return File.Exists(directory) ? DataDirectoryState.ForeignData
                : Directory.Exists(Building(directory)) ? DataDirectoryState.HalfInitialised : DataDirectoryState.Missing;
        }

        return ReadMark(directory) switch
        {
            { Complete: true } => DataDirectoryState.OurData,
            { Complete: false } => DataDirectoryState.HalfInitialised,
            null when Directory.EnumerateFileSystemEntries(directory).Any() => DataDirectoryState.ForeignData,
            null => Directory.Exists(Building(directory)) ? DataDirectoryState.HalfInitialised : DataDirectoryState.Empty,
        };
    }

    /// <summary>Marks the directory as incomplete before its content is replaced by a clone, until <see cref="MarkComplete"/>.</summary>
    public static void MarkIncomplete(string directory) => WriteMark(directory, new Mark(Complete: false));

    /// <summary>
    /// Marks the data as complete and as the agent's. This is also how existing data is adopted, only on an operator's request.
    /// </summary>
    /// <param name="cluster">The cluster that the data belongs to.</param>
    /// <param name="node">The node that the data belongs to.</param>
    public static void MarkComplete(string directory, string cluster = "", string node = "") =>
        WriteMark(directory, new Mark(Complete: true, cluster, node));

    /// <summary>The cluster and the node that the data belongs to; empty: the mark does not say.</summary>
    public static (string Cluster, string Node) OwnerOf(string directory) =>
        ReadMark(directory) is { } mark ? (mark.Cluster ?? "", mark.Node ?? "") : ("", "");

    /// <summary>Called after a clone and before mysqld starts. Deletes the files of the old data that CLONE leaves.</summary>
    public static void ForgetReplacedData(string directory)
    {
        DataInUse.RequireNoServer(directory);
        DeleteRelayLog(directory);
        DeleteDoublewriteFiles(directory);
        ForgetServerUuid(directory);
    }

    /// <summary>
    /// Called before mysqld starts, which then creates a new server_uuid. With the old one it would number its
    /// transactions from where its data ends, and reuse the GTIDs of transactions that were deleted.
    /// </summary>
    public static void ForgetServerUuid(string directory) => UuidFile.Forget(directory);

    /// <summary>The server_uuid that mysqld will have, without asking it; null before its first start.</summary>
    public static string? ServerUuid(string directory) => UuidFile.Read(directory);

    /// <summary>Where a data directory is built before it is renamed into its place.</summary>
    internal static string Building(string directory) => directory + ".initialising";

    /// <summary>
    /// CLONE brings the donor's replication settings. The applier would read the old files again, and apply the very transactions that the
    /// clone was to remove.
    /// </summary>
    private static void DeleteRelayLog(string directory)
    {
        foreach (var file in Directory.GetFiles(directory, "relay.*"))
        {
            if (Path.GetExtension(file) is ['.', .. var ending] && (ending == "index" || ending.All(char.IsAsciiDigit)))
            {
                File.Delete(file); // not relay.ibd, which may be a tablespace
            }
        }
    }

    /// <summary>
    /// InnoDB ignores them only at the first start. After a later crash, it would copy an old page over each new one that was not yet
    /// written, and skip that page's redo log if the old data had a higher log sequence number.
    /// </summary>
    private static void DeleteDoublewriteFiles(string directory)
    {
        foreach (var file in Directory.GetFiles(directory, "#ib_*dblwr"))
        {
            File.Delete(file);
        }
    }

    private static Mark? ReadMark(string directory)
    {
        var file = Path.Combine(directory, MarkName);
        try
        {
            return File.Exists(file) ? JsonSerializer.Deserialize(File.ReadAllText(file), SupervisionJson.Default.Mark) : null;
        }
        catch (JsonException)
        {
            return new Mark(Complete: false);
        }
    }

    private static void WriteMark(string directory, Mark mark)
    {
        var file = Path.Combine(directory, MarkName);
        SecretFile.Replace(file, JsonSerializer.Serialize(mark, SupervisionJson.Default.Mark));
        DurableDirectory.Sync(directory);
    }

    internal sealed record Mark(bool Complete, string? Cluster = null, string? Node = null);
}
