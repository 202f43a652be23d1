using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>Something that needs an operator if it lasts. Prometheus and CloudWatch add the waiting time.</summary>
/// <param name="Code">One of the constants, which never change.</param>
/// <param name="Member">Null: it concerns the whole cluster.</param>
public sealed record Alarm(string Code, string Text, NodeId? Member = null)
{
    public const string NoLeader = "no-leader";
    public const string WritesWait = "writes-wait";
    public const string NoFailover = "no-failover";
    public const string Link = "link";
    public const string Standby = "standby";
    public const string RebootStopped = "reboot-stopped";
    public const string MemberGone = "member-gone";
    public const string NotFollowing = "not-following";
    public const string Lagging = "lagging";
    public const string Unguarded = "unguarded";
    public const string Sessions = "sessions";
    public const string Defect = "defect";
    public const string Backups = "backups";
    public const string DiskFull = "disk-full";
    public const string SlowDisk = "slow-disk";
    public const string RootDisk = "root-disk";
    public const string Memory = "memory";
    public const string ChecksLate = "checks-late";

    public static ImmutableArray<string> OfCluster { get; } = [NoLeader, WritesWait, NoFailover, Link, RebootStopped, Standby];

    public static ImmutableArray<string> OfMembers { get; } =
        [MemberGone, NotFollowing, Lagging, Unguarded, Sessions, Defect, Backups, DiskFull, SlowDisk, RootDisk, Memory, ChecksLate];
}
