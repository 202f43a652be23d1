using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// What the agent knows about this machine: its disk, the guard, the API, the ring keys, the backups, and whether the operator wants it to
/// lead.
/// </summary>
internal sealed class HostConditions(NodeContext node)
{
    private const string WindowInVain =
        "maintenance-window is set, but this agent cannot reboot its machine; run it with the package's systemd unit";

    private string _disk = "";
    private string _guard = "";
    private string _api = "";
    private string _sessionProxy = "";
    private string _certificate = "";
    private BackupsNoted _backups = new("");
    private SuitabilityNoted _suitability = new("", null);
    private RingKeysNoted _ringKeys = new([], "");

    public bool IsDiskFull => _disk.Length > 0;

    /// <summary>
    /// The disk was completely full and mysqld has waited since, so it has to be restarted. A leader notices by itself, and must not be
    /// restarted for it when it follows later.
    /// </summary>
    public bool WaitsForRoom { get; private set; }

    public bool IsUnguarded => _guard.Length > 0;

    public DataSize? Size { get; private set; }

    public DataChecks? Checks { get; set; }

    public ServerNotes? Notes { get; set; }

    public MachineReport? Machine { get; set; }

    public UpgradeCheck? UpgradeCheck { get; set; }

    public int? SyncMilliseconds { get; set; }

    public NodeUsage? Usage { get; set; }

    public JobProgress? Job { get; set; }

    public DateTimeOffset? CertificateExpires { get; private set; }

    /// <summary>The certificate that this node's mysqld shows to clients; see <see cref="MemberView.Certificate"/>.</summary>
    public string Certificate { get; private set; } = "";

    public ServerIdentity Identity { get; private set; } = ServerIdentity.Unknown;

    public BackupsStatus? Backups => _backups.Status;

    public ImmutableArray<string> RingKeys => _ringKeys.Fingerprints;

    /// <summary>The configured tags, as changed by the suitability hook.</summary>
    public NodeTags Tags => node.Options.Tags with
    {
        NoFailover = node.Options.Tags.NoFailover || _suitability.Problem.Length > 0,
        Priority = _suitability.Priority ?? node.Options.Tags.Priority,
    };

    public IEnumerable<Reason> Problems()
    {
        Reason[] problems =
        [
            new(ReasonCodes.DiskFull, _disk),
            new(ReasonCodes.DiskLow, node.Binlogs.IsShort && _disk.Length == 0 ? node.Binlogs.Problem : ""),
            new(ReasonCodes.Unguarded, _guard), new(ReasonCodes.Unsuitable, _suitability.Problem), new(ReasonCodes.ApiAccess, _api),
            new(ReasonCodes.SessionProxy, _sessionProxy),
            new(ReasonCodes.Backups, _backups.Problem), new(ReasonCodes.BackupGap, _backups.Gap),
            new(ReasonCodes.Unverifiable, _certificate),
            new(ReasonCodes.CannotReboot, Machine is { Window: not null, CanReboot: false } ? WindowInVain : ""),
        ];
        return problems.Where(p => p.Text.Length > 0);
    }

    public IEnumerable<Reason> KeyProblems() => _ringKeys.Problem.Length > 0 ? [new Reason(ReasonCodes.RingKey, _ringKeys.Problem)] : [];

    public void Measured(DataMeasured measured) => Size = new DataSize(measured.Data, measured.Room);

    public void MysqldExited() => WaitsForRoom = false;

    public void Handle(CoreInput input)
    {
        switch (input)
        {
            case SuitabilityNoted noted:
                Noted(noted);
                break;
            case DiskNoted noted:
                Noted(noted);
                break;
            case GuardNoted noted:
                Noted(noted);
                break;
            case AccessNoted noted:
                Noted(noted);
                break;
            case SessionProxyNoted noted:
                Noted(noted);
                break;
            case BackupsNoted noted:
                Noted(noted);
                break;
            case RingKeysNoted noted:
                Noted(noted);
                break;
            case CertificateNoted noted:
                Noted(noted);
                break;
            default:
                throw new InvalidOperationException($"a node cannot handle the input {input.GetType().Name}");
        }
    }

    private void Noted(DiskNoted disk)
    {
        if (disk.Problem != _disk)
        {
            _disk = disk.Problem;
            WaitsForRoom = _disk.Length == 0 && disk.RanOut
                && node.Mysqld is { State: MysqldState.Running or MysqldState.Hung, Role: not (MysqldRole.Leading or MysqldRole.Demoted) };
            node.Out.Event(EventCodes.DiskFull, _disk.Length > 0 ? _disk : "the disk has room again");
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(GuardNoted guard)
    {
        if (guard.Problem != _guard)
        {
            _guard = guard.Problem;
            node.Out.Event(EventCodes.Unguarded, _guard.Length > 0 ? _guard : "the guard is running again");
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(SessionProxyNoted proxy)
    {
        _sessionProxy = proxy.Problem;
        node.Out.Event(EventCodes.SessionProxy, _sessionProxy.Length > 0 ? _sessionProxy : "the session proxy runs again");
        node.Reporter.ReportSoon();
    }

    private void Noted(AccessNoted access)
    {
        if (access.Problem != _api)
        {
            _api = access.Problem;
            node.Out.Event(EventCodes.ApiAccess, _api.Length > 0 ? _api : "the API's tokens and certificate are valid again");
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(BackupsNoted backups)
    {
        var before = _backups;
        _backups = backups; // the next report includes the new status
        if (backups.Problem != before.Problem)
        {
            node.Out.Event(EventCodes.Backups, backups.Problem.Length > 0 ? backups.Problem : "backups work again");
            node.Reporter.ReportSoon();
        }

        if (backups.Gap != before.Gap)
        {
            node.Out.Event(EventCodes.BackupGap, backups.Gap.Length > 0 ? backups.Gap
                : node.Mysqld.Role == MysqldRole.Leading ? "a base copy holds what the archived log lacks"
                : "this node no longer leads, so it reports no gap of the archived log");
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(SuitabilityNoted noted)
    {
        if (noted != _suitability)
        {
            _suitability = noted;
            node.Out.Event(EventCodes.Suitability, noted.Problem.Length > 0 ? noted.Problem
                : noted.Priority is { } priority ? $"this node may lead, with priority {priority}" : "this node may lead");
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(CertificateNoted noted)
    {
        CertificateExpires = noted.Expires;
        _certificate = noted.Problem;
        if (noted.Of != Certificate || noted.Identity != Identity)
        {
            Certificate = noted.Of;
            Identity = noted.Identity;
            node.Reporter.ReportSoon();
        }
    }

    private void Noted(RingKeysNoted noted)
    {
        if (noted.Problem == _ringKeys.Problem && noted.Fingerprints.SequenceEqual(_ringKeys.Fingerprints))
        {
            return;
        }

        if (noted.Problem.Length > 0 || !_ringKeys.Fingerprints.IsEmpty)
        {
            var others = noted.Fingerprints.Length > 1 ? $", and accepts {string.Join(" and ", noted.Fingerprints.Skip(1))} too" : "";
            node.Out.Event(
                EventCodes.RingKey, noted.Problem.Length > 0 ? noted.Problem : $"this node uses ring key {noted.Fingerprints[0]}{others}");
        }

        _ringKeys = noted;
        node.Reporter.ReportSoon();
    }
}
