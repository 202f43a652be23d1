using MySqlHa.Core;
using MySqlHa.Linux;

namespace MySqlHa.Runtime;

/// <summary>
/// Measures how large a node's data is, and how much its disk could hold, so that no data is deleted for a clone that does not fit.
/// </summary>
internal static class DataSizeJob
{
    // A server with many tables has as many files, so this is not measured every minute.
    private static readonly TimeSpan Every = TimeSpan.FromMinutes(5);

    public static BackgroundJob Define(string directory, Action<DataMeasured> report) =>
        new("data-size", $"measure the data in {directory}", () => Every, () => report(Measure(directory)));

    /// <summary>A clone copies no logs and no temporary files, but it can use the space of all of them.</summary>
    public static DataMeasured Measure(string directory)
    {
        var data = 0L;
        var all = 0L;
        var whole = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var file in Directory.Exists(directory) ? new DirectoryInfo(directory).EnumerateFiles("*", whole) : [])
        {
            var bytes = file.Exists ? file.Length : 0; // the file may have been deleted meanwhile
            all += bytes;
            data += file.Extension is ".ibd" or ".ibu" || file.Name.StartsWith("ibdata", StringComparison.Ordinal)
                || file.Name.StartsWith("undo_", StringComparison.Ordinal) ? bytes : 0;
        }

        var disk = DataDisk.Measure(Directory.Exists(directory) ? directory : Path.GetDirectoryName(directory)!);
        return new DataMeasured(data, disk.Free + all);
    }
}
