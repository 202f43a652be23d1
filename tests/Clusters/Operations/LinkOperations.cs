using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>The application moves in from a server with a time zone and settings of its own. From then on the judge has those.</summary>
internal static class LinkOperations
{
    /// <summary>A switch does not wait for the first two, because they decide no result. The zone is chosen apart.</summary>
    private static readonly string[] LeftOut = ["require_secure_transport", "lock_wait_timeout", "time_zone"];

    public static async Task LinkAsync(Year year, Random random)
    {
        var machine = year.NewMachine();
        var settings = SettingOperations.Choose(random).ExceptBy(LeftOut, setting => setting.Key).ToDictionary();
        var (zone, isMixed) = (random.Next(2) == 0 ? "SYSTEM" : "+02:00", random.Next(2) == 0);
        string[] flags =
        [
            $"--default-time-zone={zone}", $"--binlog-format={(isMixed ? "MIXED" : "ROW")}", .. PlainJudge.CommonOptions,
            .. settings.Select(setting => $"--{setting.Key}={setting.Value}"),
        ];
        await using var source = new OldServer { MachineZone = machine.Zone };
        await source.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: random.Next(2) == 0, flags);
        var schema = DataOperations.Schema(definer: "admin");
        year.Note($"on another server, with TZ={machine.Zone} and {string.Join(' ', flags)}: {schema};");
        await source.DoAsync(schema);
        settings["time_zone"] = zone == "SYSTEM" ? machine.Zone : zone;
        await SettingOperations.SetOnJudgeAsync(year, settings);
        await year.Judge.DoAsync(schema);

        string[] start = ["link", "start", $"admin@{OldServer.Host}", "--password-file", source.PasswordFile, "--source-ca", source.CaFile];
        _ = await year.RunAsync(year.Primary, start, LogRowsIfAskedAsync);
        _ = await year.RunAsync(year.Primary, ["link", "switch"], LogRowsIfAskedAsync);
        if (isMixed)
        {
            year.Found("the link's switch", "it did not wait while the source logged MIXED");
        }

        _ = await year.RunAsync(year.Primary, "link", "end", "--yes");
        await year.Primary.UntilViewAsync("the link has ended", view => view.Link is null or { Phase: LinkPhase.Ended });
        await NoteHowSettingsCameAsync(year, machine);
        await SettingOperations.SettleStandbyAsync(year);
        year.OpenApplication();

        async Task LogRowsIfAskedAsync(string refusal)
        {
            if (isMixed && refusal.Contains("binlog_format", StringComparison.Ordinal))
            {
                year.Note("on the other server: SET GLOBAL binlog_format = ROW;");
                await source.DoAsync("SET GLOBAL binlog_format = ROW");
                isMixed = false;
            }
        }
    }

    /// <summary>The source's zone may have become a setting or the cluster's own zone. Only a setting can be unset later.</summary>
    private static async Task NoteHowSettingsCameAsync(Year year, Machine source)
    {
        await using var leader = await year.Primary.ConnectAsync();
        if (await Machine.WithZoneOfAsync(leader, [year.Judge.Machine, source]) == source)
        {
            await year.Judge.MoveToAsync(source);
            await year.Judge.SetAsync("time_zone", "SYSTEM");
        }

        var configured = (await year.Primary.ViewAsync()).Configuration?.Settings.Keys ?? [];
        foreach (var name in year.Defaults.Keys.Except(configured).ToList())
        {
            _ = year.Defaults.Remove(name);
        }
    }
}
