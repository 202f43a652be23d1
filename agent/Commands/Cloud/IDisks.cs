namespace MySqlHa.Cloud;

/// <summary>A machine's volumes, by the folders at which they are mounted.</summary>
public interface IDisks
{
    /// <summary>How full the file system is, as <c>df</c> shows it.</summary>
    int Percent(string folder);

    /// <summary>The size of the device, which may be larger than its file system.</summary>
    Task<int> GbAsync(string folder, CancellationToken cancellation);

    /// <summary>Grows the file system to the size of its device.</summary>
    Task FillAsync(string folder, CancellationToken cancellation);
}
