namespace MySqlHa.Infra.Plan;

internal enum ScratchSpeed
{
    /// <summary>A new volume gets <see cref="VolumeSpeed.Base"/>, and an existing one keeps its speed.</summary>
    Unchanged,
    Base,
    Data,
}

/// <summary>The speed of a gp3 volume.</summary>
/// <param name="Throughput">MiB per second.</param>
internal sealed record VolumeSpeed(int Iops, int Throughput)
{
    public const int IopsOfGigabyte = 500;
    public const int IopsOfThroughput = 4;

    /// <summary>What every volume has without an extra charge.</summary>
    public static VolumeSpeed Base { get; } = new(3000, 125);

    /// <summary>For a scratch volume of this size, which may be too small for the data volume's speed. Null: it is not set.</summary>
    public static VolumeSpeed? OfScratch(Settings settings, int gb)
    {
        var iops = Math.Min(settings.Iops ?? Base.Iops, gb * IopsOfGigabyte);
        var throughput = Math.Min(settings.Throughput ?? Base.Throughput, iops / IopsOfThroughput);
        return settings.ScratchSpeed switch
        {
            ScratchSpeed.Data => new VolumeSpeed(iops, throughput),
            ScratchSpeed.Base => Base,
            _ => null,
        };
    }
}
