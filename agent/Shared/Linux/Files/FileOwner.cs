using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>The numeric user and group that own a file.</summary>
public readonly unsafe record struct FileOwner(uint User, uint Group)
{
    private const uint WantsOwner = 0x18; // STATX_UID, STATX_GID
    private const int UserOffset = 20; // offset of stx_uid, followed by stx_gid; the layout is the same on every architecture

    /// <summary>The file's owner; null if the file is missing or inaccessible.</summary>
    public static FileOwner? Of(string path)
    {
        var status = stackalloc byte[256];
        return Libc.statx(Libc.CurrentFolder, path, 0, WantsOwner, status) == 0
            ? new FileOwner(*(uint*)(status + UserOffset), *(uint*)(status + UserOffset + 4))
            : null;
    }

    /// <summary>Changes the owner of a folder and its contents, which needs root. Changes symbolic links, not their targets.</summary>
    public void ApplyTo(string folder)
    {
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        foreach (var path in Directory.EnumerateFileSystemEntries(folder, "*", all).Append(folder))
        {
            if (Libc.lchown(path, User, Group) != 0)
            {
                throw new IOException($"cannot change the owner of '{path}' to user {User}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }
}
