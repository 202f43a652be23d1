using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>The options of a <see cref="PrivateMysqld"/> for copied or restored data. Paths are absolute.</summary>
public sealed record ScratchOptions
{
    /// <summary>The server program.</summary>
    public required string Command { get; init; }

    /// <summary>Data that no other server has open. It does not need the agent's mark.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>A private folder for my.cnf, socket, log and temporary files.</summary>
    public required string RunDirectory { get; init; }

    /// <summary>
    /// Settings that the data or its use requires, such as lower_case_table_names. They override the defaults.
    /// </summary>
    public ImmutableSortedDictionary<string, string> Settings { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>See <see cref="MysqldOptions.Zone"/>.</summary>
    public string? Zone { get; init; }

    public string ErrorLog => Path.Combine(RunDirectory, "mysqld.log");

    /// <summary>Null: the server may use all files of the agent's user.</summary>
    internal Confinement? Confinement { get; init; } = Confinement.OfProcess;

    internal MysqldOptions Mysqld => new MysqldOptions
    {
        Command = Command, DataDirectory = DataDirectory, RunDirectory = RunDirectory, ErrorLog = ErrorLog,
        Host = "127.0.0.1", ServerId = 1, Confinement = Confinement,
        Defaults = Zone is null ? SettingValues.Empty : SettingValues.Empty.Add(SettingsRecord.ZoneKey, Zone),
    }.Validated();
}
