using System.Globalization;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Acceptance;

/// <summary>An in-memory disk of a given size, mounted until disposed. A test can fill it and free the space again.</summary>
internal sealed class SmallDisk : IDisposable
{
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

    /// <summary>Fills the disk except for this many bytes.</summary>
    public void Fill(long leave)
    {
        using var file = new FileStream(_ballast, FileMode.Create, FileAccess.Write, FileShare.None, bufferSize: 0);
        try
        {
            foreach (var chunk in (byte[][])[new byte[64 * 1024], new byte[4096]])
            {
                while (new DriveInfo(Directory).AvailableFreeSpace >= leave + chunk.Length)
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

    public void MakeRoom() => File.Delete(_ballast);

    public void Dispose() => Run("umount", "--lazy", Directory);

    private static void Run(string program, params string[] arguments) => new ProgramCall(program, arguments).Run();
}
