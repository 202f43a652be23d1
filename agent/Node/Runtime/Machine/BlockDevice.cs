namespace MySqlHa.Runtime;

/// <summary>The device below a file system, and the kernel's count of its writes.</summary>
internal sealed class BlockDevice(string statistics)
{
    /// <summary>Null: the file system has no device of its own, as a network's or a container's.</summary>
    public static BlockDevice? Of(string file)
    {
        using var handle = File.OpenHandle(file, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite);
        var details = File.ReadLines($"/proc/self/fdinfo/{handle.DangerousGetHandle()}");
        var mountId = details.Select(line => line.Split('\t')).FirstOrDefault(field => field is ["mnt_id:", _])?[1];
        var mount = File.ReadLines("/proc/self/mountinfo").Select(line => line.Split(' ')).FirstOrDefault(field => field[0] == mountId);
        var statistics = $"/sys/dev/block/{mount?[2]}/stat";
        return File.Exists(statistics) ? new BlockDevice(statistics) : null;
    }

    /// <summary>A text that changes whenever the device completes a write or a discard.</summary>
    public string Progress()
    {
        const int Writes = 4, Discards = 11;
        var counters = File.ReadAllText(statistics).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return $"{counters.ElementAtOrDefault(Writes)} {counters.ElementAtOrDefault(Discards)}";
    }
}
