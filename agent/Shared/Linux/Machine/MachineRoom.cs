using MySqlHa.Model;

namespace MySqlHa.Linux;

/// <summary>What this machine has left of its memory and of its root disk.</summary>
public static class MachineRoom
{
    /// <summary>A smaller root is a read-only image, which is always full.</summary>
    private const long SmallestDisk = 1L << 30;

    public static NodeUsage AddTo(NodeUsage usage)
    {
        var root = new DriveInfo("/");
        var isDisk = root.TotalSize >= SmallestDisk;
        return usage with
        {
            RootFree = isDisk ? root.AvailableFreeSpace : null,
            RootSize = isDisk ? root.TotalSize : null,
            MemorySize = MachineMemory.Read() is > 0 and var size ? size : null,
            MemoryAvailable = MachineMemory.Available(),
        };
    }
}
