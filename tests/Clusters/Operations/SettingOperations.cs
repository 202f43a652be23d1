using MySqlHa.Connections;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Operations on the settings and the accounts.</summary>
internal static class SettingOperations
{
    private static readonly (string Name, string[] Values)[] Dynamic =
    [
        ("time_zone", ["+09:00", "-03:30", "Europe/Berlin"]),
        ("sql_mode", ["NO_ENGINE_SUBSTITUTION", "STRICT_ALL_TABLES,ONLY_FULL_GROUP_BY"]),
        ("transaction_isolation", ["READ-COMMITTED"]),
        ("require_secure_transport", ["OFF"]),
        ("lc_time_names", ["de_DE", "ja_JP"]),
        ("group_concat_max_len", ["2000", "8192"]),
        ("lock_wait_timeout", ["600"]),
        ("div_precision_increment", ["6", "8"]),
        ("default_week_format", ["3"]),
    ];

    /// <summary>A few settings that a running server takes, with values that are not their defaults.</summary>
    public static Dictionary<string, string> Choose(Random random) =>
        random.GetItems(Dynamic, random.Next(1, 4)).DistinctBy(setting => setting.Name)
            .ToDictionary(setting => setting.Name, setting => setting.Values[random.Next(setting.Values.Length)]);

    public static async Task SetAsync(Year year, Random random)
    {
        var chosen = Choose(random);
        await ConfigureAsync(year, random, ["set", .. chosen.Select(setting => $"{setting.Key}={setting.Value}")]);
        await SetOnJudgeAsync(year, chosen);
    }

    public static async Task SetOnJudgeAsync(Year year, Dictionary<string, string> chosen)
    {
        foreach (var (name, value) in chosen)
        {
            _ = year.Defaults.TryAdd(name, await year.Judge.ValueOfAsync(name));
            await year.Judge.SetAsync(name, value);
        }
    }

    public static async Task UnsetAsync(Year year, Random random)
    {
        var (name, usual) = year.Defaults.ElementAt(random.Next(year.Defaults.Count));
        await ConfigureAsync(year, random, "unset", name);
        await year.Judge.SetAsync(name, usual);
        _ = year.Defaults.Remove(name);
    }

    /// <summary>A setting that a server reads only at its start. The standby's servers restart when its status asks for that.</summary>
    public static async Task SetAndRestartAsync(Year year, Random random)
    {
        var (name, value) = random.Next(2) == 0 ? ("mysql_native_password", "ON") : ("ngram_token_size", $"{random.Next(2, 5)}");
        await ConfigureAsync(year, random, "set", $"{name}={value}");
        await year.RestartIfPendingAsync(year.Primary);
        await year.Judge.RestartWithAsync($"--{name}={value}");
        if (value == "ON")
        {
            await CreateAccountAsync(year, "WITH mysql_native_password ");
        }

        await SettleStandbyAsync(year);
    }

    /// <summary>Three nodes restart in turn by themselves.</summary>
    public static async Task ChangeZoneAsync(Year year, Random random)
    {
        var others = Machine.All.Where(machine => machine != year.Judge.Machine).ToList();
        var next = others[random.Next(others.Count)];
        await ConfigureAsync(year, random, "set", $"system_time_zone={next.Zone}");
        await year.Judge.MoveToAsync(next);
        if (year.Primary.Nodes.Count == 1)
        {
            await year.RestartIfPendingAsync(year.Primary);
        }

        await year.Primary.UntilViewAsync(
            "all servers have the zone", view => view.Configuration?.Members.All(member => member.TimeZone == next.Zone) == true);
        await year.Primary.UntilWholeAsync();
        await SettleStandbyAsync(year);
    }

    /// <summary>Waits until the standby has the primary's commits, and restarts its servers if they wait for that.</summary>
    public static async Task SettleStandbyAsync(Year year)
    {
        var now = DateTimeOffset.UtcNow;
        if (year.OtherRole == OtherRegion.Follows)
        {
            await year.Other.UntilAsync("the standby follows without a pending restart", async () =>
            {
                await year.RestartIfPendingAsync(year.Other);
                return (await year.Other.ViewAsync()).Standby is { Standbys: [var own] } && own.Until > now;
            });
        }
    }

    public static async Task ChangeAccountAsync(Year year, Random random)
    {
        var last = year.Logins.FindLast(login => login.User.StartsWith("person", StringComparison.Ordinal));
        if (last is null || random.Next(3) == 0)
        {
            await LeaderCrash.PerhapsAfterAsync(year, random, () => CreateAccountAsync(year, ""));
            return;
        }

        var changed = last with { Password = year.NewName("Password-") };
        string[] changes = ["", " RETAIN CURRENT PASSWORD", " ACCOUNT LOCK", " ACCOUNT UNLOCK"];
        var change = $"ALTER USER {last.User} IDENTIFIED BY '{changed.Password}'{changes[random.Next(changes.Length)]}";
        await LeaderCrash.PerhapsAfterAsync(year, random, () => year.SqlAsync(change));
        year.Logins.Add(changed);
    }

    public static async Task RotateAsync(Year year, Random random)
    {
        var user = year.Application.User;
        if (year.RotationIsOpen)
        {
            await LeaderCrash.PerhapsAfterAsync(year, random, () => year.RunAsync(year.Primary, "user", "rotate", "--finish"));
            await year.Judge.DoAsync($"ALTER USER {user} DISCARD OLD PASSWORD");
        }
        else
        {
            await LeaderCrash.PerhapsAfterAsync(year, random, () => year.RunAsync(year.Primary, "user", "rotate"));
            await year.Primary.UntilAsync("client.cnf is new", () => Task.FromResult(year.Primary.Account != year.Application));
            year.Application = year.Primary.Account;
            year.Logins.Add(year.Application);
            await year.Judge.DoAsync($"ALTER USER {user} IDENTIFIED BY {Sql.Quoted(year.Application.Password)} RETAIN CURRENT PASSWORD");
        }

        year.RotationIsOpen = !year.RotationIsOpen;
    }

    private static async Task CreateAccountAsync(Year year, string plugin)
    {
        var account = new ClientAccount(year.NewName("person"), year.NewName("Password-"));
        await year.SqlAsync(
            $"CREATE USER {account.User} IDENTIFIED {plugin}BY '{account.Password}'; GRANT SELECT ON app.* TO {account.User}");
        year.Logins.Add(account);
    }

    private static async Task ConfigureAsync(Year year, Random random, params string[] words)
    {
        await LeaderCrash.PerhapsAfterAsync(year, random, () => year.RunAsync(year.Primary, ["config", .. words]));
        await year.Primary.UntilViewAsync(
            "all nodes have the settings",
            view => view.Configuration is { } now && now.Members.All(member => member.Version == now.Version));
    }
}
