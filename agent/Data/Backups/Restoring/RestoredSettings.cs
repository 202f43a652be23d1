using System.Collections.Immutable;
using MySqlHa.Administration;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>R28: the settings with which a restore replays each part of the log, and those that the restored data carries.</summary>
internal sealed class RestoredSettings
{
    private readonly RestorePlan _plan;

    /// <summary>For backups of releases that recorded no zone; null: it is not known.</summary>
    private readonly string? _olderZone;

    /// <summary>Null: the restored moment is not the archive's end.</summary>
    private readonly LogHead? _end;

    private LogHead? _lastReplayed;

    private RestoredSettings(RestorePlan plan, string? olderZone, LogHead? end)
    {
        _plan = plan;
        _olderZone = olderZone;
        _end = end;
    }

    /// <summary>For the server that opens the base copy.</summary>
    public ImmutableSortedDictionary<string, string> OfCopy => WithZone(_plan.Copy.Copy.DataSettings, _plan.Copy.Copy.Record);

    /// <param name="assumedZone">See <see cref="RestoreRun.AssumedZone"/>.</param>
    public static async Task<RestoredSettings> ReadAsync(
        ArchiveReader archive, RestorePlan plan, string? assumedZone, CancellationToken cancellation)
    {
        var known = await archive.KnownAsync(cancellation);
        var heads = known.Log.Where(one => one.Unread is null).Select(one => one.Head).ToList();
        var records = heads.Select(head => head.Record).Concat(known.Copies.Select(copy => copy.Copy.Record));
        var recorded = records.Select(record => record?.Defaults.GetValueOrDefault(SettingsRecord.ZoneKey)).OfType<string>();
        var end = heads is [.., var last] && last.After.Equals(plan.Transactions) && last.Until > plan.Copy.Copy.Begun ? last : null;
        var settings = new RestoredSettings(plan, recorded.FirstOrDefault() ?? assumedZone, end);
        if (settings.OfCopy.GetValueOrDefault(SettingsRecord.ZoneKey) is { } zone && !ServerZone.IsKnown(zone))
        {
            throw new RestoreRefusedException($"this machine lacks the cluster's time zone {Quoted.Of(zone)}; install the package tzdata");
        }

        return settings;
    }

    /// <summary>For the server that applies an object; null: nothing is recorded, so it keeps those that it has.</summary>
    public ImmutableSortedDictionary<string, string>? Of(LogHead head) =>
        head.Settings is null ? null : WithZone(head.Settings, head.Record);

    /// <summary>Call it before an object is applied. Throws <see cref="RestoreFailedException"/> if it needs an unknown zone.</summary>
    public void Replays(LogObject log)
    {
        if (!log.Head.Holds.Common(_plan.Replayed).IsEmpty)
        {
            _lastReplayed = log.Head;
        }

        var zoned = (log.Head.Record?.Zone() ?? _olderZone) is null
            ? LogEvents.Statements(log).Where(one => one.Query.UsesSystemZone)
            : [];
        if (zoned.FirstOrDefault(one => _plan.Replayed.Contains(one.Transaction.Source, one.Transaction.Number)).Query is { } query)
        {
            var statement = PlainText.OneLine(string.Join(' ', query.Beginning.Split(' ').Take(3)));
            throw new RestoreFailedException(
                $"the result of '{statement}' in the log depends on the time zone of the cluster's machines,"
                + " which these backups do not record;"
                + " name it, such as with --time-zone UTC, or on AWS as system_time_zone in mysqlSettings")
            {
                IsPassing = true,
            };
        }
    }

    /// <summary>Writes the <see cref="CarriedSettings"/> into the restored data. Returns remarks for the operator.</summary>
    public async Task<List<string>> WriteAsync(MysqldOptions options, CancellationToken cancellation)
    {
        var copy = _plan.Copy.Copy;
        var head = _end ?? _lastReplayed;
        var record = head?.Record ?? copy.Record ?? SettingsRecord.Empty with { Values = copy.Configured ?? SettingValues.Empty };
        var others = record.Carried().Where(one => !DataSettings.Has(one.Key) && MysqldSettings.MayBeSet(one.Key));
        var carried = WithZone(head?.Settings ?? copy.DataSettings, record).SetItems(others);

        // A newer series of MySQL may have dropped a setting. It names only the first unknown one.
        var notes = new List<string>();
        while (await SettingsCheck.RunAsync(options, carried, cancellation) is [var why, ..] && carried.ContainsKey(why.Split(':')[0]))
        {
            carried = carried.Remove(why.Split(':')[0]);
            notes.Add($"this MySQL refuses a setting of the former cluster, which is left out ({PlainText.OneLine(why)})");
        }

        CarriedSettings.Write(options.DataDirectory, carried);
        if (record.Values.Where(one => SettingsRecord.IsSize(one.Key)).ToList() is [_, ..] sizes)
        {
            notes.Add($"the former cluster had the sizes {PlainText.OneLine(SettingValues.Describe(sizes, []))};"
                + " set those that fit the new machines with 'mysqlha config set'");
        }

        return notes;
    }

    private ImmutableSortedDictionary<string, string> WithZone(ImmutableSortedDictionary<string, string>? data, SettingsRecord? record)
    {
        var settings = SettingValues.Ordered(data ?? SettingValues.Empty);
        return (record?.Zone() ?? _olderZone) is { } zone ? settings.SetItem(SettingsRecord.ZoneKey, zone) : settings;
    }
}
