using System.Text.RegularExpressions;
using MySqlHa.Tests.Machines.OnMachines;
using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Unit.Documents;

/// <summary>
/// Each command of docs/install.md is run by a test on booted machines: by <see cref="ByHandTests"/>, and <c>mysqlha install</c> by
/// <see cref="InstallCommandOnMachinesTests"/>.
/// </summary>
public sealed partial class InstallPageTests
{
    private const string Page = "docs/install.md";

    private const string PutKey = "sudo install -m 0600 -o mysqlha -g mysqlha /dev/stdin /etc/mysqlha/ring.key";

    /// <summary>Where a command runs.</summary>
    internal enum On
    {
        /// <summary>A Debian machine whose package archive has no MySQL.</summary>
        WithoutMysql,

        /// <summary>The workstation, installing a separate set of three machines.</summary>
        OneCommand,

        /// <summary>All three machines.</summary>
        Each,

        First,

        /// <summary>A computer that reaches the machines by ssh.</summary>
        Workstation,

        /// <summary>A clone of this repository.</summary>
        Repository,

        /// <summary>A machine without the package.</summary>
        Other,
    }

    /// <summary>The lines of the code blocks in page order, with their expected output.</summary>
    internal static readonly (On On, string Line, string Said)[] Lines =
    [
        (On.WithoutMysql, "apt-get install curl ca-certificates", ""),
        (On.WithoutMysql, "curl -fo /etc/apt/keyrings/mysql.asc https://repo.mysql.com/RPM-GPG-KEY-mysql-2025", ""),
        (
            On.WithoutMysql,
            "echo \"deb [signed-by=/etc/apt/keyrings/mysql.asc] https://repo.mysql.com/apt/"
                + "$(. /etc/os-release; echo $ID $VERSION_CODENAME) mysql-8.4-lts\" > /etc/apt/sources.list.d/mysql.list",
            ""),
        (On.WithoutMysql, "apt-get update", ""),
        (On.OneCommand, $"curl -fLO REPOSITORY/releases/download/v{Repository.Version}/mysqlha_{Repository.Version}_amd64.deb", ""),
        (On.OneCommand, $"mysqlha install db1 db2 db3 --package mysqlha_{Repository.Version}_amd64.deb", "mysql.default is writable"),
        (On.Each, $"curl -fLO REPOSITORY/releases/download/v{Repository.Version}/mysqlha_{Repository.Version}_amd64.deb", ""),
        (On.Each, $"curl -fLO REPOSITORY/releases/download/v{Repository.Version}/SHA256SUMS", ""),
        (On.Each, "sha256sum --check --ignore-missing SHA256SUMS", ": OK"),
        (On.Each, $"apt-get install ./mysqlha_{Repository.Version}_amd64.deb", ""),
        (On.Each, "apt-mark hold $(dpkg -S /usr/sbin/mysqld | cut -d : -f 1)", "hold"),
        (
            On.First,
            "mysqlha ring new --name production | install -m 0600 -o mysqlha -g mysqlha /dev/stdin /etc/mysqlha/ring.key",
            ""),
        (On.Workstation, $"ssh db1 sudo cat /etc/mysqlha/ring.key | ssh db2 {PutKey}", ""),
        (On.Workstation, $"ssh db1 sudo cat /etc/mysqlha/ring.key | ssh db3 {PutKey}", ""),
        (On.Each, "mysqlha agent --config /etc/mysqlha/agent.yaml --check", ""),
        (On.Each, "systemctl start mysqlha", ""),
        (On.Each, "mysqlha wait", "is ready"),
        (On.Each, "mysqlha status", "leads"),
        (
            On.First,
            "mysql --defaults-file=/var/lib/mysqlha/client.cnf -h 10.0.0.11 -P 6446 -e \"CREATE DATABASE shop\"",
            ""),
        (On.Repository, "tools/packages", ""),
        (
            On.Repository,
            "dotnet publish agent/agent.csproj -c Release -r linux-x64 --self-contained -p:PublishReadyToRun=true -p:DebugType=none "
                + $"-o artifacts/{Repository.Version}",
            $"artifacts/{Repository.Version}"),
        (On.Repository, $"tar -C artifacts -czf artifacts/mysqlha-{Repository.Version}.tar.gz {Repository.Version}", ""),
        (
            On.Other,
            "useradd --system --user-group --home-dir /var/lib/mysqlha --no-create-home --shell /usr/sbin/nologin mysqlha",
            ""),
        (On.Other, "install -d /etc/mysqlha /opt/mysqlha/versions", ""),
        (On.Other, "install -d -o mysqlha -g mysqlha -m 0700 /var/lib/mysqlha", ""),
        (On.Other, $"tar -xzf mysqlha-{Repository.Version}.tar.gz -C /opt/mysqlha/versions --no-same-owner", ""),
        (On.Other, $"ln -sfn versions/{Repository.Version} /opt/mysqlha/current", ""),
        (On.Other, "ln -sfn /opt/mysqlha/current/mysqlha /usr/local/bin/mysqlha", ""),
        (On.Other, "install -m 0755 systemd/fence systemd/hand-over /opt/mysqlha/", ""),
        (On.Other, "install -m 0644 systemd/*.service /etc/systemd/system/", ""),
        (On.Other, "systemctl daemon-reload", ""),
        (On.Other, "systemctl enable mysqlha-fence mysqlha-guard mysqlha", ""),
    ];

    /// <summary>The block below "Moving to the package" in docs/operations.md, run on a machine that was installed without it.</summary>
    internal static readonly string[] Moving =
    [
        $"apt-get install ./mysqlha_{Repository.Version}_amd64.deb",
        "rm /etc/systemd/system/mysqlha.service /etc/systemd/system/mysqlha-guard.service /etc/systemd/system/mysqlha-fence.service",
        "rm -f /usr/local/bin/mysqlha",
        "systemctl daemon-reload",
        "systemctl reenable mysqlha-fence mysqlha-guard mysqlha",
        "systemctl restart mysqlha-guard",
        "systemctl restart mysqlha",
        "mysqlha wait",
    ];

    /// <summary>
    /// Inline commands, each with the name of the test that runs it. Most run in the same tests, on machines installed by following the
    /// page.
    /// </summary>
    private static readonly Dictionary<string, string> Inline = new()
    {
        ["mysqlha dsn"] = nameof(ByHandTests),
        ["mysqlha drill"] = "OperatorVerbTests",
        ["mysqlha stop"] = nameof(ByHandTests),
        ["mysqlha stop --yes"] = "StopCommandTests",
        ["mysqlha status"] = nameof(ByHandTests),
        ["mysqlha agent --config /etc/mysqlha/agent.yaml"] = nameof(ByHandTests),
        ["mysqlha wait"] = nameof(ByHandTests),
        ["systemctl start mysqlha"] = nameof(ByHandTests),
        ["systemctl restart mysqlha"] = nameof(ByHandTests),
        ["journalctl -u mysqlha"] = nameof(ByHandTests),
        ["reboot"] = nameof(ByHandTests),
        ["mysqlha install db1 db2 db3 db4"] = nameof(InstallCommandOnMachinesTests),
    };

    [Fact]
    public void Every_code_line_of_the_page_is_run_on_machines() => Assert.Equal(Lines.Select(l => l.Line), Shown());

    [Fact]
    public void The_steps_for_moving_to_the_package_are_run_on_machines() => Assert.Equal(
        Moving,
        Repository.Lines("docs/operations.md").SkipWhile(l => l != "### Moving to the package").SkipWhile(l => l != "```").Skip(1)
            .TakeWhile(l => l != "```"));

    [Fact]
    public void Every_inline_command_is_run_by_a_test()
    {
        var blocks = false;
        var text = Repository.Lines(Page).Where(l => !(l.StartsWith("```", StringComparison.Ordinal) ? !(blocks = !blocks) : blocks));
        Assert.Equal(
            Inline.Keys.Order(StringComparer.Ordinal),
            text.SelectMany(l => Command().Matches(l)).Select(m => m.Groups[1].Value).Distinct().Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Shown()
    {
        var typed = false;
        foreach (var line in Repository.Lines(Page))
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                typed = line == "```sh";
            }
            else if (typed)
            {
                yield return line;
            }
        }
    }

    [GeneratedRegex("`((?:mysqlha|systemctl|journalctl) [^`]+|reboot)`")]
    private static partial Regex Command();
}
