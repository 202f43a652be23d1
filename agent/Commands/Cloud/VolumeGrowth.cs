using System.Globalization;

namespace MySqlHa.Cloud;

/// <summary>Asks AWS for larger volumes, and grows their file systems in a later run, when the devices have grown.</summary>
internal sealed class VolumeGrowth(WatchSettings settings, AwsApi aws, IDisks disks, Action<string> say)
{
    private const int GrowsFromPercent = 65;

    /// <summary>AWS allows four changes of a volume in 24 hours, each after the last has completed.</summary>
    private static readonly TimeSpan BetweenRequests = TimeSpan.FromMinutes(10);

    /// <summary>The scratch volume keeps its configured share of the data volume, but grows no further than a copy needs.</summary>
    public static int ScratchGb(int configured, int configuredDataGb, int dataGb) =>
        Math.Min((int)Math.Ceiling((double)configured * dataGb / configuredDataGb), (dataGb * 9 / 10) + 5);

    /// <summary>A file system that cannot grow ends the run, so that its volume does not grow again and again.</summary>
    public async Task RunAsync(GrowthSettings growth, CancellationToken cancellation)
    {
        var dataGb = await FillAsync(settings.Data, growth.Volume, cancellation);
        if (disks.Percent(settings.Data) >= GrowsFromPercent)
        {
            await EnlargeAsync(growth.Volume, dataGb, Math.Min(dataGb * 3 / 2, growth.MaxGb), cancellation);
        }

        if (growth.Scratch is { } scratch)
        {
            var scratchGb = await FillAsync(scratch.Folder, scratch.Volume, cancellation);
            var wanted = ScratchGb(scratch.Gb, growth.DataGb, Math.Min(dataGb, growth.MaxGb));
            await EnlargeAsync(scratch.Volume, scratchGb, wanted, cancellation);
        }
    }

    private async Task<int> FillAsync(string folder, string volume, CancellationToken cancellation)
    {
        var size = await disks.GbAsync(folder, cancellation);
        var filled = Path.Combine(settings.State, $"{volume}.{size}");
        if (!File.Exists(filled))
        {
            await disks.FillAsync(folder, cancellation);
            await File.WriteAllTextAsync(filled, "", cancellation);
            say($"{folder} uses all {size} GiB of {volume}, and is {disks.Percent(folder)} % full");
        }

        return size;
    }

    private async Task EnlargeAsync(string volume, int size, int wanted, CancellationToken cancellation)
    {
        var asked = Path.Combine(settings.State, volume);
        var wasJustAsked = (DateTime.UtcNow - File.GetLastWriteTimeUtc(asked)).Duration() < BetweenRequests;
        if (wanted <= size || wasJustAsked)
        {
            return;
        }

        var gb = wanted.ToString(CultureInfo.InvariantCulture);
        try
        {
            _ = await aws.Ec2Async("ModifyVolume", new() { ["VolumeId"] = volume, ["Size"] = gb }, cancellation);
            say($"AWS grows {volume} from {size} to {gb} GiB");
        }
        catch (WatchException e) when (e.AwsCode is "IncorrectModificationState" or "VolumeModificationRateExceeded")
        {
            say($"AWS cannot grow {volume} to {gb} GiB yet ({e.AwsCode}); the request is repeated in ten minutes");
        }

        await File.WriteAllTextAsync(asked, gb, cancellation);
    }
}
