using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>Programs of different versions. UpgradeTests shows the same beliefs on real servers.</summary>
internal sealed partial class SimMysqld
{
    /// <summary>The version of the configured program; empty: versions play no part.</summary>
    public string Installed { get; set; } = "";

    /// <summary>The version that last opened the data; null: the installed one.</summary>
    private string? _opened;

    public string Version => _opened ?? Installed;

    /// <summary>Transactions that only a newer series than the installed one can apply, by their content.</summary>
    public HashSet<long> TooNew { get; } = [];

    private string Program => node.Core?.Local.Program is { Path: not null } taken ? taken.Version : Installed;

    /// <summary>False: the data is of a newer series, and mysqld ends at once.</summary>
    public bool OpenData()
    {
        if (!Running && MysqlVersions.CompareSeries(Version, Program) <= 0)
        {
            TakeProgram();
        }

        return Running || Version == Program;
    }

    private void TakeProgram() => _opened = Program == Installed ? null : Program;

    private bool IsTooNew(Transaction next) => TooNew.Contains(next.Content) && MysqlVersions.CompareSeries(Version, Installed) == 0;
}
