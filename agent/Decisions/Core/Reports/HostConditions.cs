using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// What the agent knows about this machine: its disk, the guard, the API, the ring keys, the backups, and whether the operator wants it to
/// lead.
/// </summary>
internal sealed class HostConditions(NodeState node) : NodePart
{
    private const string WindowInVain =
        "maintenance-window is set, but this agent cannot reboot its machine; run it with the package's systemd unit";

    private SuitabilityNoted _suitability = new("", null);
    private RingKeysNoted _ringKeys = new([], "");

    private ConditionTable Conditions => field ??= new(node.Out);

    public bool IsDiskFull => Conditions.Has(Condition.DiskFull);

    /// <summary>
    /// The disk was completely full and mysqld has waited since, so it has to be restarted. A leader notices by itself, and must not be
    /// restarted for it when it follows later.
    /// </summary>
    public bool WaitsForDiskSpace { get; private set; }

    public bool IsUnguarded => Conditions.Has(Condition.Unguarded);

    public DataSize? Size { get; private set; }

    public DataChecks? Checks { get; private set; }

    public ServerNotes? Notes { get; private set; }

    public MachineReport? Machine { get; private set; }

    public UpgradeCheck? UpgradeCheck { get; private set; }

    public int? SyncMilliseconds { get; private set; }

    public NodeUsage? Usage { get; private set; }

    public JobProgress? Job { get; private set; }

    public DateTimeOffset? CertificateExpires { get; private set; }

    /// <summary>The certificate that this node's mysqld shows to clients; see <see cref="MemberView.Certificate"/>.</summary>
    public string Certificate { get; private set; } = "";

    public ServerIdentity Identity { get; private set; } = ServerIdentity.Unknown;

    public BackupsStatus? Backups { get; private set; }

    public ImmutableArray<string> RingKeys => _ringKeys.Fingerprints;

    /// <summary>The configured tags, as changed by the suitability hook.</summary>
    public NodeTags Tags => node.Options.Tags with
    {
        NoFailover = node.Options.Tags.NoFailover || _suitability.Problem.Length > 0,
        Priority = _suitability.Priority ?? node.Options.Tags.Priority,
    };

    public IEnumerable<Reason> Problems()
    {
        foreach (var problem in Conditions.Problems)
        {
            yield return problem;
        }

        if (Machine is { Window: not null, CanReboot: false })
        {
            yield return new Reason(RequestCodes.CannotReboot, WindowInVain);
        }
    }

    public IEnumerable<Reason> KeyProblems() => _ringKeys.Problem.Length > 0 ? [new Reason(ReasonCodes.RingKey, _ringKeys.Problem)] : [];

    public override void MysqldExited() => WaitsForDiskSpace = false;

    public void Handle(HostInput input)
    {
        var isUrgent = input switch
        {
            ConditionChanged changed => Conditions.Set(changed.Condition, changed.Problem),
            DiskNoted disk => Noted(disk),
            BackupsNoted backups => Noted(backups),
            SuitabilityNoted suitability => Noted(suitability),
            CertificateNoted certificate => Noted(certificate),
            RingKeysNoted keys => Noted(keys),
            ChecksNoted noted => AtOnce(() => Checks = noted.Checks),
            ServerNoted noted => AtOnce(() => Notes = noted.Notes),
            MachineNoted noted => AtOnce(() => Machine = noted.Machine),
            UpgradeChecked found => AtOnce(() => UpgradeCheck = found.Check),
            DataMeasured measured => WithNextReport(() => Size = new DataSize(measured.Data, measured.Room)),
            UsageMeasured measured => WithNextReport(() => Usage = measured.Usage),
            JobMeasured measured => WithNextReport(() => Job = measured.Job),
            SyncMeasured measured => WithNextReport(() => SyncMilliseconds = measured.Milliseconds),
        };
        if (isUrgent)
        {
            node.ReportSoon();
        }
    }

    private static bool AtOnce(Action keep)
    {
        keep();
        return true;
    }

    private static bool WithNextReport(Action keep)
    {
        keep();
        return false;
    }

    private bool Noted(DiskNoted disk)
    {
        if (!Conditions.Set(Condition.DiskFull, disk.Problem))
        {
            return false;
        }

        WaitsForDiskSpace = !IsDiskFull && disk.RanOut
            && node.Mysqld is { State: MysqldState.Running or MysqldState.Hung, Role: not (MysqldRole.Leading or MysqldRole.Demoted) };
        return true;
    }

    private bool Noted(BackupsNoted backups)
    {
        Backups = backups.Status; // the next report includes it
        var cleared = node.Mysqld.Role == MysqldRole.Leading ? null : "this node no longer leads, so it reports no gap of the archived log";
        var hasOtherProblem = Conditions.Set(Condition.Backups, backups.Problem);
        return Conditions.Set(Condition.BackupGap, backups.Gap, cleared) || hasOtherProblem;
    }

    private bool Noted(SuitabilityNoted noted)
    {
        if (noted == _suitability)
        {
            return false;
        }

        _suitability = noted;
        _ = Conditions.Set(Condition.Unsuitable, noted.Problem);
        node.Out.Event(EventCodes.Suitability, noted.Problem.Length > 0 ? noted.Problem
            : noted.Priority is { } priority ? $"this node may lead, with priority {priority}" : "this node may lead");
        return true;
    }

    private bool Noted(CertificateNoted noted)
    {
        var isOther = noted.Of != Certificate || noted.Identity != Identity;
        CertificateExpires = noted.Expires;
        Certificate = noted.Of;
        Identity = noted.Identity;
        return Conditions.Set(Condition.Unverifiable, noted.Problem) || isOther;
    }

    private bool Noted(RingKeysNoted noted)
    {
        if (noted.Problem == _ringKeys.Problem && noted.Fingerprints.SequenceEqual(_ringKeys.Fingerprints))
        {
            return false;
        }

        if (noted.Problem.Length > 0 || !_ringKeys.Fingerprints.IsEmpty)
        {
            var others = noted.Fingerprints.Length > 1 ? $", and accepts {string.Join(" and ", noted.Fingerprints.Skip(1))} too" : "";
            node.Out.Event(
                EventCodes.RingKey, noted.Problem.Length > 0 ? noted.Problem : $"this node uses ring key {noted.Fingerprints[0]}{others}");
        }

        _ringKeys = noted;
        return true;
    }
}
