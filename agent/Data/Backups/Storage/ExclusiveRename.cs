using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Backups;

/// <summary>
/// Renames a file, and never replaces another one. .NET checks first and then renames, so that two writers may both succeed.
/// </summary>
internal static class ExclusiveRename
{
    private const int Exists = 17;
    private const int NotSupported = 95;

    /// <summary>Returns false if another file has the name. The file may keep its old name too.</summary>
    public static bool TryRename(string path, string name)
    {
        if (Libc.link(path, name) == 0)
        {
            return true;
        }

        switch (Marshal.GetLastPInvokeError())
        {
            case Exists:
                return false;
            case Libc.NoEntry:
                throw new DirectoryNotFoundException();
            case Libc.NotPermitted or NotSupported:
                // Some file systems, mostly those of Windows, have no hard links. For these .NET's method has to be sufficient.
                return Rename(path, name);
            case var error:
                throw new IOException(Marshal.GetPInvokeErrorMessage(error), error);
        }
    }

    private static bool Rename(string path, string name)
    {
        try
        {
            File.Move(path, name, overwrite: false);
            return true;
        }
        catch (IOException) when (File.Exists(name))
        {
            return false;
        }
    }
}
