using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>The numeric user and group that own a file.</summary>
public readonly unsafe partial record struct FileOwner(uint User, uint Group)
{
    private const int CurrentFolder = -100; // AT_FDCWD
    private const uint WantsOwner = 0x18; // STATX_UID, STATX_GID
    private const int UserOffset = 20; // offset of stx_uid, followed by stx_gid; the layout is the same on every architecture

    /// <summary>The file's owner; null if the file is missing or inaccessible.</summary>
    public static FileOwner? Of(string path)
    {
        var status = stackalloc byte[256];
        return statx(CurrentFolder, path, 0, WantsOwner, status) == 0
            ? new FileOwner(*(uint*)(status + UserOffset), *(uint*)(status + UserOffset + 4))
            : null;
    }

    /// <summary>Changes the owner of a folder and its contents, which needs root. Changes symbolic links, not their targets.</summary>
    public void ApplyTo(string folder)
    {
        var all = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.None };
        foreach (var path in Directory.EnumerateFileSystemEntries(folder, "*", all).Append(folder))
        {
            if (lchown(path, User, Group) != 0)
            {
                throw new IOException($"cannot change the owner of '{path}' to user {User}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int folder, string path, int flags, uint mask, byte* status);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int lchown(string path, uint user, uint group);
}
