using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Machines;

/// <summary>The commands of docs/start/install.md, and where the tests run them.</summary>
internal static class InstallSteps
{
    private static readonly string Package = $"mysqlha_{Repository.Version}_amd64.deb";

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
        (On.OneCommand, "tools/package --architecture amd64 deb tool", ""),
        (On.OneCommand, "dotnet tool install --global mysqlha --source artifacts", ""),
        (On.OneCommand, $"mysqlha install db1 db2 db3 --package artifacts/{Package}", "mysql.default is writable"),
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
            "mysql --defaults-file=/var/lib/mysqlha/client.cnf -h 10.0.0.11 -P 6450 -e \"CREATE DATABASE shop\"",
            ""),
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
        (On.Other, "sed -i 's|/usr/lib/mysqlha/mysqlha|/opt/mysqlha/current/mysqlha|; s|/usr/lib/mysqlha|/opt/mysqlha|' Debian/*", ""),
        (On.Other, "install -m 0755 Debian/fence Debian/hand-over /opt/mysqlha/", ""),
        (On.Other, "install -m 0644 Debian/*.service /etc/systemd/system/", ""),
        (On.Other, "systemctl daemon-reload", ""),
        (On.Other, "systemctl enable mysqlha-fence mysqlha-guard mysqlha", ""),
    ];

    /// <summary>The block below "Moving to the package" in upgrade-agent.md, run on a machine that was installed without it.</summary>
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
}
