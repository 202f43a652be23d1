namespace MySqlHa.Linux;

public static class Heap
{
    /// <summary>
    /// Returns the memory of large buffers to the system, after rare work that needed them. An idle agent allocates so little that it would
    /// keep them for days.
    /// </summary>
    public static void Trim() => GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
}
