using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Standby;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed class SettingsTakeoverTests
{
    [Theory]
    [InlineData("a=1", "", "", "a Missing")]
    [InlineData("a=2", "a=1", "a=1", "a Missing")]
    [InlineData("", "a=1", "a=1", "a Missing")]
    [InlineData("a=1", "a=2", "a=1", "a Own")]
    [InlineData("a=1", "", "a=1", "a Own")]
    [InlineData("", "a=2", "", "a Own")]
    [InlineData("a=1", "a=1", "", "")]
    [InlineData("innodb_buffer_pool_size=8G sort_buffer_size=4M", "", "", "innodb_buffer_pool_size Size, sort_buffer_size Missing")]
    public void A_setting_follows_the_primary_unless_it_is_a_size_or_was_changed_on_the_standby(
        string primary, string standby, string inherited, string differences)
    {
        var takeover = new SettingsTakeover(Side(primary), Side(standby), Values(inherited));

        Assert.Equal(differences, string.Join(", ", takeover.Differences.Select(one => $"{one.Name} {one.Cause}")));
    }

    [Fact]
    public void An_older_standby_names_the_missing_settings_and_begins_when_each_is_decided()
    {
        var undecided = new SettingsTakeover(Side("a=1 b=2"), Side("a=1"), inherited: null);
        var decided = new SettingsTakeover(Side("a=1 b=2"), Side("a=1 b=3"), inherited: null);

        Assert.Equal((false, null), (undecided.IsOn, undecided.Inherited));
        Assert.Equal(
            "the standby lacks settings of the primary: b is ‹2› on the primary, and not set on the standby;"
                + " decide each of them with 'mysqlha config set' on the standby",
            PromotionRisks.OfSettings(undecided.Differences, refusal: null));
        Assert.True(decided.IsOn);
        Assert.Equal(Values("a=1"), decided.Inherited);
        Assert.Null(PromotionRisks.OfSettings(decided.Differences, refusal: null));
    }

    [Fact]
    public void A_file_and_a_pending_restart_are_named()
    {
        var primary = Side("a=1 b=1 c=1") with { PendingRestart = ["c"] };
        var standby = Side("a=2 b=1 c=1") with { PendingRestart = ["b", "c"], FromFile = ["a"] };

        var differences = new SettingsTakeover(primary, standby, Values("a=2")).Differences;

        Assert.Equal(["a Own", "b Restart"], differences.Select(one => $"{one.Name} {one.Cause}"));
    }

    [Theory]
    [InlineData("collation_server=a system_time_zone=UTC", "", "")]
    [InlineData("collation_server=b system_time_zone=Asia/Tokyo", "", "collation_server=b system_time_zone=Asia/Tokyo")]
    [InlineData("collation_server=b system_time_zone=Asia/Tokyo", "character_set_server=c system_time_zone=UTC", "character_set_server=c")]
    [InlineData("collation_server=a time_zone=JST", "", "")]
    public void A_default_of_the_primary_becomes_a_setting_if_the_standby_has_another(string defaults, string settings, string taken)
    {
        var primary = Side(settings) with { Defaults = Values(defaults) };
        var standby = Side("") with { Defaults = Values("collation_server=a system_time_zone=UTC") };

        var plan = SettingsFollower.Plan(primary, standby, SettingValues.Empty, SettingsFollower.InForce(primary, standby));

        Assert.Equal(taken, string.Join(' ', plan.Missing.Select(one => $"{one.Name}={one.Primary}")));
    }

    [Theory]
    [InlineData("time_zone=JST", "UTC", "", true)]
    [InlineData("time_zone=UTC", "Asia/Tokyo", "", true)]
    [InlineData("time_zone=CST", "Asia/Shanghai", "", true)] // also Chicago's
    [InlineData("time_zone=JST", "UTC", "time_zone=Asia/Tokyo", false)]
    [InlineData("time_zone=UTC", "UTC", "", false)]
    [InlineData("system_time_zone=Asia/Tokyo", "UTC", "", false)] // it is taken over
    public void An_abbreviated_zone_of_the_primary_is_a_risk_unless_both_use_UTC(string defaults, string zone, string own, bool isRisk)
    {
        var primary = Side("") with { Defaults = Values(defaults) };
        var standby = Side(own) with { Defaults = Values($"system_time_zone={zone}") };

        Assert.Equal(isRisk, PromotionRisks.OfZone(primary, standby) is not null);
    }

    [Fact]
    public void After_any_changes_on_both_sides_only_the_operators_choices_differ()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var (primary, standby, inherited) = (SettingValues.Empty, SettingValues.Empty, SettingValues.Empty);
            var chosen = new HashSet<string>();
            for (var step = 1; step <= 30; step++)
            {
                var name = $"s{random.Next(3)}";
                if (random.Next(4) == 0)
                {
                    standby = standby.SetItem(name, $"own {step}");
                    _ = chosen.Add(name);
                }
                else
                {
                    primary = random.Next(3) == 0 ? primary.Remove(name) : primary.SetItem(name, $"{random.Next(3)}");
                }

                foreach (var missing in Plan().Missing.ToList())
                {
                    standby = missing.Primary is null ? standby.Remove(missing.Name) : standby.SetItem(missing.Name, missing.Primary);
                }

                inherited = Plan().Inherited!;
                Assert.Equal(chosen.Order().Select(own => $"{own} Own"), Plan().Differences.Select(one => $"{one.Name} {one.Cause}"));
            }

            SettingsTakeover Plan() => new(new SideSettings("8.4.2", primary), new SideSettings("8.4.2", standby), inherited);
        }
    }

    private static SideSettings Side(string settings) => new("8.4.2", Values(settings));

    private static ImmutableSortedDictionary<string, string> Values(string settings) => SettingValues.Empty.SetItems(
        from setting in settings.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        select KeyValuePair.Create(setting.Split('=')[0], setting.Split('=')[1]));
}
