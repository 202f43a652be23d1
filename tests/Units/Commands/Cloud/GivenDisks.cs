using MySqlHa.Cloud;

namespace MySqlHa.Tests.Units.Cloud;

/// <summary>A data volume and a scratch volume of given sizes.</summary>
internal sealed record GivenDisks(int DataGb = 100, int Full = 10, int ScratchGb = 95, bool CanGrow = true) : IDisks
{
    public List<int> Filled { get; } = [];

    public int Percent(string folder) => Full;

    public Task<int> GbAsync(string folder, CancellationToken cancellation) =>
        Task.FromResult(folder.EndsWith("scratch", StringComparison.Ordinal) ? ScratchGb : DataGb);

    public async Task FillAsync(string folder, CancellationToken cancellation) =>
        Filled.Add(CanGrow ? await GbAsync(folder, cancellation) : throw new WatchException("resize2fs has failed"));
}
