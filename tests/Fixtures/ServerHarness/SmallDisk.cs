using System.Globalization;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>An in-memory disk of a given size, mounted until disposed. A test can fill it and free the space again.</summary>
internal sealed class SmallDisk : IDisposable
{
    private const long TooLittleForReserve = 128 << 20;
    private readonly string _ballast;

    public SmallDisk(string directory, int mebibytes)
    {
        _ = System.IO.Directory.CreateDirectory(directory);
        Directory = directory;
        _ballast = Path.Combine(directory, "ballast");
        Run("mount", "-t", "tmpfs", "-o", string.Create(CultureInfo.InvariantCulture, $"size={mebibytes}m,mode=0700"),
            "mysqlha-test", directory);
    }

    public string Directory { get; }

    public long Free => new DriveInfo(Directory).AvailableFreeSpace;

    private string UsedReserve => _ballast + "-reserve";

    /// <summary>Fills the disk except for this many bytes.</summary>
    /// <param name="hasReserve">False: the agent's reserve counts as used up already.</param>
    public void Fill(long leave, bool hasReserve = false)
    {
        using var file = new FileStream(_ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        var reserve = Path.Combine(Directory, "reserve");
        Grow(file, Math.Max(leave, TooLittleForReserve));
        if (!hasReserve && File.Exists(reserve))
        {
            File.Move(reserve, UsedReserve, overwrite: true);
        }

        Grow(file, leave);
    }

    public void MakeRoom()
    {
        File.Delete(_ballast);
        File.Delete(UsedReserve);
    }

    public void Dispose() => Run("umount", "--lazy", Directory);

    private void Grow(FileStream file, long leave)
    {
        try
        {
            foreach (var chunk in (byte[][])[new byte[64 * 1024], new byte[4096]])
            {
                while (Free >= leave + chunk.Length)
                {
                    file.Write(chunk);
                }
            }
        }
        catch (IOException)
        {
            // The disk is full, as intended.
        }
    }

    private static void Run(string program, params string[] arguments) => new ProgramCall(program, arguments).Run();
}
