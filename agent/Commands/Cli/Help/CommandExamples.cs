using System.CommandLine;

namespace MySqlHa.Cli;

/// <summary>The examples in the help. The tables have the words that follow a command's name; an empty text is the command alone.</summary>
internal static class CommandExamples
{
    private const string Gtid = "3f0c9a52-7b1e-11f0-9d44-0242ac110002:1207";
    private const string Bucket = "--backups s3://shop-backups/mysql --key backup.key";
    private const string Source = "admin@old-db.example.com --password-file password.txt --source-ca bundle.pem";

    private static readonly Dictionary<string, string[]> OfProgram = new()
    {
        [""] =
        [
            "status --address 10.0.0.11",
            "dsn --driver jdbc",
            "import shop.sql.gz",
            "queries --slow",
            "config set max_connections=500",
        ],
        ["status"] = ["", "--address 10.0.0.11 --json", "--check"],
        ["top"] = ["", "--every 5s"],
        ["dsn"] =
        [
            "",
            "--driver jdbc --database shop --write-ca mysqlha-ca.pem",
            "--read-only --driver go",
        ],
        ["queries"] = ["", "--since 02:50 --until 03:10", "--slow", "2 --by rows --top 20"],
        ["kill-session"] = ["4711/9f3a1c", "4711 --node 2"],
        ["config show"] = [""],
        ["config get"] = ["max_connections"],
        ["config set"] = ["max_connections=500", "long_query_time=0.5 wait_timeout=600 --dry-run"],
        ["config unset"] = ["max_connections"],
        ["config apply"] = ["settings.yaml"],
        ["config edit"] = [""],
        ["switchover"] = ["", "--to 2 --grace 30s", "--at +15m"],
        ["import"] = ["shop.sql.gz --dry-run", "shop.sql.gz --schema shop"],
        ["link check"] = [Source],
        ["link start"] = [Source, "--again --no-wait"],
        ["link status"] = [""],
        ["link switch"] = [""],
        ["link back"] = [""],
        ["link skip"] = [Gtid],
        ["link end"] = [""],
        ["promote"] = ["--dry-run", "", "--accept-data-loss --json"],
        ["standby status"] = ["", "--json"],
        ["standby rejoin"] = ["", "--accept-data-loss --no-wait"],
        ["standby recopy"] = [""],
        ["standby forget"] = ["5d1c7e02"],
        ["backup now"] = ["", "--name release-42 --keep 1y", "--node 3 --no-wait"],
        ["backup verify"] = ["", "--node 3 --no-wait"],
        ["backup list"] = [""],
        ["backup find"] = ["--table shop.orders --since '30m ago'"],
        ["audit"] = ["--since 90d --kind account", "--since 1d --user anna --table shop.customers --json"],
        ["backup delete"] = ["release-42"],
        ["backup accept-loss"] = [""],
        ["backup retire"] = ["--cluster 3f2a9c1e5b7d4a60b8c1d2e3f4a5b6c7 --dry-run"],
        ["backup key new"] = ["--out backup.key"],
        ["backup key check"] = ["backup.key"],
        ["undo"] = [Gtid, $"{Gtid} --apply", "--since '30m ago' --until '10m ago' --table customers --column plan --apply"],
        ["restore-schema"] = ["shop --table orders --to '30m ago' --temp /var/tmp/restore"],
        ["staging-copy"] = ["shop --run mask.sql --temp /data/tmp --backups s3://acme/mysql --key backup.key"],
        ["restore"] = [$"{Bucket} --dry-run", $"{Bucket} --to '30m ago' --data /srv/mysqlha/mysql"],
        ["explain"] = [""],
        ["explain-code"] = ["waiting-for-quorum"],
        ["history"] = ["", "--audit"],
        ["report"] = ["", "--since 12h --out last-night.zip"],
        ["compare"] = ["", "shop.orders"],
        ["census"] = [""],
        ["services"] = ["", "production"],
        ["role"] = ["--address 2"],
        ["wait"] = ["--self --timeout 5m"],
        ["step-down"] = ["--grace 30s"],
        ["failover"] = ["--to 2"],
        ["pause"] = [""],
        ["resume"] = [""],
        ["drill"] = ["--sessions", "--sessions --kind switchover --repeat 5"],
        ["add"] = ["10.0.0.14", "4 --voter"],
        ["remove"] = ["4 --dry-run", "4"],
        ["voters"] = ["5"],
        ["reinit"] = ["2", "2 --yes --no-wait"],
        ["maintenance"] = ["2 --for 30m --reason 'new disk'", "2 --end"],
        ["restart-mysqld"] = ["--rolling", "2 --grace 1m"],
        ["reboot"] = ["--rolling --dry-run", "--rolling --no-wait"],
        ["upgrade"] =
        [
            "--mysqld /opt/mysql-new/bin/mysqld --check",
            "--mysqld /opt/mysql-new/bin/mysqld",
            "--finish",
        ],
        ["user add"] = ["prometheus --for exporter", "reports --for reader --schema shop --max-connections 3"],
        ["user list"] = ["", "--all"],
        ["user remove"] = ["prometheus"],
        ["user password"] = ["prometheus"],
        ["user repair"] = [""],
        ["user rotate"] = ["", "--finish"],
        ["proxy"] =
        [
            "--listen 127.0.0.1:6450 -a 10.0.0.11 -a 10.0.0.12 --ca mysqlha-ca.pem --token-file "
            + "proxy.token",
        ],
        ["election install"] = [""],
        ["election uninstall"] = [""],
        ["election status"] = ["billing"],
        ["election force"] = ["billing worker-2 --lease 10s"],
        ["election reelect"] = ["billing"],
        ["election resign"] = ["billing worker-1"],
        ["token read"] = [""],
        ["token new"] = ["--name deploy --role admin"],
        ["ring new"] = ["--out ring.key"],
        ["ring ca"] = [""],
        ["ring show"] = ["ring.key"],
        ["ring rotate"] = ["--new new-ring.key --step accept"],
        ["install"] = ["db1 db2 db3 --package mysqlha.deb --ssh-user admin"],
        ["adopt-check"] = ["--socket /run/mysqld/mysqld.sock --password-file password.txt"],
        ["agent"] =
            ["--config /etc/mysqlha/agent.yaml --check", "--config /etc/mysqlha/agent.yaml"],
        ["stop"] = [""],
        ["completion"] = ["bash"],
        ["version"] = [""],
        ["guard"] = ["--data /var/lib/mysqlha"],
        ["aws-watch"] = ["watch.json"],
        ["stack founded"] = ["--node db1 --peer 10.0.0.12"],
        ["stack turn"] = ["--node db1 --round first"],
        ["stack rejoin"] = ["--node db1 --release 0.6.0"],
        ["stack members"] = ["--node db1 --keep db1 db2 db3 --voters 3"],
        ["stack upgrade"] = ["--node db1 --mysqld /opt/mysql-new/bin/mysqld"],
        ["stack versions"] = ["--node db1 --wanted 8.4"],
        ["stack hand-over"] = [""],
    };

    /// <summary>The sandbox's own commands, and those that need fewer options there.</summary>
    private static readonly Dictionary<string, string[]> OfSandbox = new()
    {
        [""] =
        [
            "up",
            "dsn",
            "import shop.sql.gz",
            "config set max_connections=500",
            "kill-node leader",
            "down",
        ],
        ["up"] = ["", "--backup backups", "--nodes 5 --base-ip 127.0.0.21"],
        ["status"] = ["", "--json"],
        ["mysql"] = ["", "follower -- -e 'SHOW DATABASES'"],
        ["logs"] = ["1 --follow", "2 --mysqld"],
        ["down"] = [""],
        ["kill-node"] = ["leader", "2 --freeze"],
        ["start"] = ["1"],
        ["restart-agent"] = ["2"],
        ["replace"] = ["3"],
        ["partition"] = ["1"],
        ["heal"] = [""],
        ["add"] = ["3 --voter"],
        ["proxy"] = ["--listen 127.0.0.1:6450"],
        ["restore"] = ["--to '30m ago' --data restored"],
        ["restore-schema"] = ["shop --table orders --to '30m ago'"],
        ["staging-copy"] = ["shop --run mask.sql --backups /tmp/backups --key backup.key"],
    };

    /// <summary>Whole command lines. A command without its own has the first example of each subcommand.</summary>
    public static IReadOnlyList<string> Of(Command command)
    {
        var words = CommandTree.WordsOf(command);
        var isSandboxOwn = CommandTree.IsInSandbox(command) && OfSandbox.ContainsKey(words);
        var table = isSandboxOwn ? OfSandbox : OfProgram;
        return table.TryGetValue(words, out var endings)
            ? [.. endings.Select(ending => $"{CommandTree.PathOf(command)} {ending}".TrimEnd())]
            : [.. command.Subcommands.SelectMany(below => Of(below).Take(1))];
    }
}
