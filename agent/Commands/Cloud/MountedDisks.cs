using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Cloud;

/// <summary>The volumes of this machine, with ext4 or XFS.</summary>
public sealed class MountedDisks : IDisks
{
    public int Percent(string folder)
    {
        var disk = new DriveInfo(folder);
        var used = disk.TotalSize - disk.TotalFreeSpace;
        return (int)Math.Ceiling(100.0 * used / Math.Max(1, used + disk.AvailableFreeSpace));
    }

    public async Task<int> GbAsync(string folder, CancellationToken cancellation)
    {
        var device = await MountAsync("SOURCE", folder, cancellation);
        var bytes = await RunAsync("blockdev", ["--getsize64", device], cancellation);
        return (int)(long.Parse(bytes, CultureInfo.InvariantCulture) >> 30);
    }

    public async Task FillAsync(string folder, CancellationToken cancellation)
    {
        var isXfs = await MountAsync("FSTYPE", folder, cancellation) == "xfs";
        var target = isXfs ? folder : await MountAsync("SOURCE", folder, cancellation);
        _ = await RunAsync(isXfs ? "xfs_growfs" : "resize2fs", [target], cancellation);
    }

    /// <summary>Of several mounts at one folder, the last is visible.</summary>
    private static async Task<string> MountAsync(string column, string folder, CancellationToken cancellation) =>
        (await RunAsync("findmnt", ["-nvo", column, "--mountpoint", folder], cancellation)).Split('\n')[^1];

    private static async Task<string> RunAsync(string program, string[] words, CancellationToken cancellation)
    {
        try
        {
            var run = await Process.RunAndCaptureTextAsync(program, words, cancellation);
            cancellation.ThrowIfCancellationRequested();
            var status = run.ExitStatus.ExitCode;
            return status == 0 ? run.StandardOutput.Trim() : throw new WatchException(
                $"'{program} {string.Join(' ', words)}' ended with status {status} ({PlainText.OneLine(run.StandardError)});"
                + " check that the volume is mounted and sound");
        }
        catch (Win32Exception e)
        {
            throw new WatchException($"{program} cannot be run: {e.Message}; install it");
        }
    }
}
