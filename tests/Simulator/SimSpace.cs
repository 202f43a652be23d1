using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Tests.Simulator;

/// <summary>The ways in which a client fills a disk.</summary>
internal enum Filler
{
    /// <summary>Its room returns when the statement ends. After a crash, only the next start deletes the half copy.</summary>
    Alter,

    /// <summary>Its files have no name, so they end with the statement or the server. MySQL does not show them.</summary>
    Sort,

    /// <summary>Its room returns only when the session ends, or at the next start.</summary>
    TemporaryTable,

    /// <summary>Many short statements. Their room returns when the session has ended and they are rolled back.</summary>
    Transaction,
}

/// <summary>The free space of one node's disk, which the agent's real gauge reads, and a client that fills it.</summary>
internal sealed class SimSpace
{
    private const int StepMicros = 10_000;
    private const long Client = 19;
    private const long ReserveSize = Enough + MinFree;
    private readonly World _world;
    private readonly SimNode _node;
    private readonly long _size;
    private (long Agent, DiskGauge Gauge)? _reader;
    private Filler _filler;
    private long _ofClient;
    private long _leftOver;
    private long _reserve;
    private bool _grows;
    private bool _rollsBack;
    private Instant _since;

    public SimSpace(World world, SimNode node, long free)
    {
        _world = world;
        _node = node;
        _size = free * 4;
        _reserve = world.Mutation.Effects.HasNoReserve ? 0 : ReserveSize;
        Others = _size - free - _reserve;
        node.Space = this;
        Read();
    }

    /// <summary>The bytes that no remedy frees.</summary>
    public long Others { get; set; }

    public long Free => Math.Max(0, _size - Others - _reserve - _ofClient - _leftOver);

    /// <summary>The disk would not be full without the client's work.</summary>
    public bool IsFilledByClient => _ofClient > 0 && Free + _ofClient >= Enough;

    public bool HasRoomBack => !_grows && _ofClient + _leftOver == 0;

    /// <summary>A client begins work that needs more room than the disk has.</summary>
    public void Fill(Filler filler, long bytesPerSecond)
    {
        _filler = filler;
        _grows = true;
        _since = _world.Now;
        Grow(bytesPerSecond * StepMicros / 1_000_000);
    }

    /// <summary>The client's session was ended, and not only its statement.</summary>
    public bool SessionEnded { get; private set; }

    public RoomUse Use()
    {
        var session = new ClientSession(Client, "app@10.9.9.9", $"{_filler}", (long)(_world.Now - _since).TotalMilliseconds);
        var user = new RoomUser(session, _filler == Filler.Sort ? RoomEvidence.Possible : RoomEvidence.Certain)
        {
            HasStatement = _grows && _filler != Filler.Transaction,
            KeepsRoom = _filler is Filler.TemporaryTable or Filler.Transaction,
            RollsBack = _rollsBack,
        };
        return new RoomUse(Free, _ofClient > 0 ? [user] : []);
    }

    public void End(RoomRemedy remedy)
    {
        if (!remedy.Statements.IsEmpty)
        {
            EndStatement();
        }

        if (!remedy.Sessions.IsEmpty)
        {
            EndSession();
        }

        if (remedy.UsesReserve)
        {
            UseReserve();
        }
    }

    public void UseReserve() => _reserve = Free < Enough ? 0 : _reserve;

    public void MysqldDied()
    {
        _leftOver += _filler is Filler.Alter or Filler.TemporaryTable ? _ofClient : 0;
        _ofClient = 0;
        _grows = false;
    }

    public void MysqldStarted() => _leftOver = 0;

    private void EndStatement()
    {
        _grows = false;
        _ofClient = _filler is Filler.Alter or Filler.Sort ? 0 : _ofClient;
    }

    private void EndSession()
    {
        _grows = false;
        SessionEnded = true;
        _rollsBack = _filler == Filler.Transaction;
        _world.At(_rollsBack ? _world.Now + (_world.Now - _since) : _world.Now, () => _ofClient = 0);
    }

    private void Grow(long bytes) => _world.After(StepMicros, () =>
    {
        if (!_grows)
        {
            return;
        }

        _ofClient += Math.Min(bytes, Free);
        if (Free == 0)
        {
            // MySQL's own error. A transaction is rolled back with it.
            Action fails = _filler == Filler.Transaction ? EndSession : EndStatement;
            fails();
        }

        Grow(bytes);
    });

    private void Read()
    {
        if (_reader?.Agent != _node.AgentLife)
        {
            _reader = (_node.AgentLife, new DiskGauge($"n{_node.Number}"));
        }

        var gauge = _reader!.Value.Gauge;
        foreach (var change in gauge.Read(new DiskSpace(Free, _size)))
        {
            _node.StepWhenAwake(change);
        }

        _world.After((int)gauge.Interval.TotalMicroseconds, Read);
    }
}
