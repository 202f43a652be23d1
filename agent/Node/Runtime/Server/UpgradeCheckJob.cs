using MySqlHa.Backups;
using MySqlHa.Configuration;
using MySqlHa.Connections;
using MySqlHa.Core;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>Checks the new program on this node while an upgrade is in its first phase. A restarted agent checks again.</summary>
internal sealed class UpgradeCheckJob(AgentOptions options, MysqldSetup setup, BackupJobs backups, LoopPort loop)
{
    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(500);

    private DateTimeOffset? _done;

    public BackgroundJob Define() =>
        new("upgrade-check", "check the next version of MySQL", () => Every, RoundAsync) { HasLongRounds = true };

    private async Task RoundAsync(CancellationToken cancellation)
    {
        if (Asked() is not { } upgrade || upgrade.BegunAt == _done || loop.View is not { } view
            || view.Member(view.Self)?.MysqlVersion is not { Length: > 0 } present)
        {
            return;
        }

        using var ends = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var checking = Task.Run(() => CheckAsync(upgrade, present, upgrade.Rehearser == view.Self, ends.Token), CancellationToken.None);
        while (!checking.IsCompleted && !ends.IsCancellationRequested && Asked()?.BegunAt == upgrade.BegunAt)
        {
            _ = await checking.EndsWithinAsync(Every, cancellation);
        }

        await ends.CancelAsync();
        if (await checking is { } result)
        {
            _done = upgrade.BegunAt;
            loop.PostOrWait(new UpgradeChecked(result));
        }
    }

    private UpgradeView? Asked() => loop.View?.Upgrade is { Phase: UpgradePhase.Checking } upgrade ? upgrade : null;

    /// <summary>Null: it was cancelled.</summary>
    private async Task<UpgradeCheck?> CheckAsync(UpgradeView upgrade, string present, bool rehearses, CancellationToken cancellation)
    {
        var check = new UpgradeCheck(upgrade.BegunAt.ToUnixTimeMilliseconds());
        try
        {
            TrustedProgram.Require(upgrade.Mysqld, options.Data);
            check = check with { Version = (await MysqldBinary.InspectAsync(upgrade.Mysqld, cancellation)).Version.ToString() };
            if (MysqlVersions.AgainstJump(present, check.Version) is { } jump)
            {
                return check with { Obstacles = [jump] };
            }

            var wanted = NamedTimeZones.Without(setup.WithCluster()) with { Command = upgrade.Mysqld };
            var refused = await SettingsCheck.RunAsync(wanted, wanted.Settings, cancellation);
            check = !rehearses ? check : await backups.RehearseAsync(
                upgrade.Mysqld, check, doing => loop.Post(new UpgradeChecked(new UpgradeCheck(check.For) { Doing = doing })), cancellation);
            var settings = refused.Select(why => $"MySQL {check.Version} refuses a setting ({why}); change or remove it first");
            return check with { Obstacles = [.. settings, .. check.Obstacles] };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return cancellation.IsCancellationRequested ? null : check with { Obstacles = [PlainText.OneLine(e.Message)] };
        }
    }
}
