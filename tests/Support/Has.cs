using System.Net.NetworkInformation;
using System.Runtime.InteropServices;

namespace MySqlHa.Tests.Support;

/// <summary>What this machine offers, for xunit's <c>SkipUnless</c>.</summary>
public static class Has
{
    public static bool Linux => OperatingSystem.IsLinux();

    public static bool Root => Environment.IsPrivilegedProcess;

    public static bool Partitions => Root && Programs.OnPath("nft") is not null;

    public static bool MemoryLimits => Linux && Root && MemoryLimit.IsPossible;

    public static bool Gpg => Programs.OnPath("gpg") is not null;

    public static bool SshKeygen => Linux && Programs.OnPath("ssh-keygen") is not null;

    public static bool DpkgDeb => Programs.OnPath("dpkg-deb") is not null;

    public static bool Tzdata => File.Exists("/usr/share/zoneinfo/Europe/Berlin");

    /// <summary>The sources are a clone that git can read.</summary>
    public static bool Git => Repository.InIndex is not null;

    public static bool Releases => Programs.Tool("released-agent --can --all") is not null;

    public static bool Npm => !OperatingSystem.IsWindows() && Programs.OnPath("npm") is not null;

    public static bool Chromium => File.Exists(Programs.Chromium);

    public static bool Haproxy => Programs.Haproxy is not null;

    public static bool Prometheus => File.Exists(Programs.Promtool);

    public static bool Alertmanager => Programs.Alertmanager is not null;

    public static bool Moto => Programs.Tool("fetch-object-store") is not null;

    public static bool Minio => Programs.Minio is not null;

    public static bool Mysql80 => Programs.Mysql80 is not null;

    public static bool ThreeMysqlVersions => Programs.Mysql840 is not null && Programs.NewestMysql is not null;

    public static bool PulumiCli => Programs.Pulumi is not null;

    public static bool Applications => Programs.Tool("fetch-applications --short") is not null;

    public static bool ApplicationExtras => Programs.Tool("fetch-applications --extras") is not null;

    public static bool Frameworks => Programs.Tool("fetch-applications --frameworks") is not null && Programs.Gitea is not null;

    public static bool Jdk => Programs.OnPath("javac") is not null;

    public static bool NodeDriver => Fetched(Path.Combine(Programs.NodePackages, "mysql2"));

    public static bool DotnetApplication => Fetched(Programs.Dotnet);

    public static bool Machines => Programs.Tool("machine-root --can") is not null;

    /// <summary>It runs only where it can reach nothing but its test.</summary>
    public static bool VirtualMachine => OnlyLoopback && Moto && Programs.VirtualMachine is not null;

    public static bool Podman => Root && Programs.OnPath("podman") is not null;

    public static bool Emulator =>
        Root && RuntimeInformation.OSArchitecture == Architecture.X64 && Environment.OSVersion.Version >= new Version(6, 7);

    private static bool OnlyLoopback => NetworkInterface.GetAllNetworkInterfaces()
        .All(i => i.NetworkInterfaceType == NetworkInterfaceType.Loopback || i.GetIPProperties().UnicastAddresses.Count == 0);

    private static bool Fetched(string path) => Path.Exists(path) || (Programs.Tool("fetch-applications") is not null && Path.Exists(path));
}
