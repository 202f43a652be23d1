using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>A receiver and its replication connection: it reconnects by itself until it is stopped.</summary>
internal sealed class SimReceiver(World world, SimNode source, SimNode follower, bool semiSync)
{
    private static readonly TimeSpan NetTimeout = TimeSpan.FromSeconds(3);
    private SimStream _transactions = new(world.Random, NetTimeout);
    private SimStream _acknowledgements = new(world.Random, NetTimeout);
    private bool _lost; // the connection is broken: nothing after a lost packet arrives
    private long _connection;
    private long _sourceLife;
    private int _next;
    private Instant _lastArrival = Instant.Zero;
    private Instant _largeBegins = Instant.Never;
    private bool _stopped;
    private GtidSet _startedWith = GtidSet.Empty;

    public SimNode Source => source;
    public SimNode Follower => follower;
    public bool SemiSync => semiSync;
    public bool Attached { get; private set; }
    public int Error { get; private set; }

    public void Connect() => world.After(world.DataDelay() + TimeToConnect(), () =>
    {
        if (_stopped || Attached)
        {
            return;
        }

        if (!source.Mysqld.Running || source.Mysqld.LoginsWait || !source.Mysqld.LetIn.Contains(follower.Id)
            || !world.Network.DataFlows(source, follower) || source.Frozen(SimProcess.Mysqld) || follower.Frozen(SimProcess.Mysqld))
        {
            Retry();
            return;
        }

        if (source.Mysqld.CannotServe(follower.Mysqld) || follower.Mysqld.ReceiverBroken)
        {
            Error = source.Mysqld.CannotServe(follower.Mysqld) ? 13114 : 13122;
            return;
        }

        _startedWith = follower.Mysqld.Executed.Union(follower.Mysqld.Received);
        if (!_startedWith.Contains(source.Mysqld.Purged))
        {
            Error = 1236;
            return;
        }

        (_transactions, _acknowledgements, _lost) =
            (new SimStream(world.Random, NetTimeout), new SimStream(world.Random, NetTimeout), false);
        _lastArrival = Instant.Earlier(_lastArrival, _largeBegins); // what an earlier connection did not send takes no time
        _largeBegins = Instant.Never;
        Attached = true;
        follower.Mysqld.EverFollowed = true;
        _connection++;
        _next = 0;
        _sourceLife = source.Mysqld.Life;
        source.Mysqld.Dumps.Add(this);
        Pump();
        Watch(_connection);
    });

    private int TimeToConnect() =>
        world.Network.Loss(source, follower) is > 0 and var loss ? (int)_transactions.Connect(loss).TotalMicroseconds : 0;

    /// <summary>The arrival time of data sent now, or null if the connection breaks, which both sides detect by a timeout.</summary>
    private Instant? ArrivalTime(SimStream stream)
    {
        var loss = world.Network.Loss(source, follower);
        if (loss == 0 && !_lost)
        {
            return world.Now;
        }

        var through = _lost ? null : stream.Carry(world.Now, loss);
        if (through is null && !_lost)
        {
            _lost = true;
            var connection = _connection;
            world.After((int)NetTimeout.TotalMicroseconds, () =>
            {
                if (!_stopped && Attached && connection == _connection)
                {
                    Drop();
                }
            });
        }

        return through;
    }

    /// <summary>Sends what the follower did not have when it connected.</summary>
    public void Pump()
    {
        while (Attached && _next < source.Mysqld.Binlog.Count)
        {
            var transaction = source.Mysqld.Binlog[_next++];
            if (!_startedWith.Contains(transaction.Source, transaction.Number))
            {
                Deliver(transaction, _next, _connection);
            }
            else
            {
                world.Checkers.SameContent(follower, transaction, source);
            }
        }
    }

    private void Deliver(Transaction transaction, int position, long connection)
    {
        if (ArrivalTime(_transactions) is not { } through)
        {
            return;
        }

        var life = _sourceLife;
        _lastArrival = Instant.Later(_lastArrival, through + TimeSpan.FromMicroseconds(world.DataDelay()) + follower.Mysqld.ReceiveDelay);
        if (transaction.Size is { } size)
        {
            world.At(_lastArrival, () =>
            {
                if (!_stopped && connection == _connection && Attached)
                {
                    follower.Mysqld.Large.BeginsToArrive(size);
                }
            });
            _largeBegins = Instant.Earlier(_largeBegins, _lastArrival);
            _lastArrival += size.Sending;
        }

        world.At(_lastArrival, () =>
        {
            if (_stopped || connection != _connection || !Attached)
            {
                return;
            }

            if (!world.Network.DataFlows(source, follower) || follower.Frozen(SimProcess.Mysqld))
            {
                Drop();
            }
            else if (follower.Mysqld.Receive(transaction) && semiSync)
            {
                Acknowledge(life, position);
            }
        });
    }

    /// <summary>
    /// An acknowledgement may be lost with the connection, or arrive long after the receiver was stopped; it still counts then.
    /// </summary>
    private void Acknowledge(long life, int position)
    {
        var connection = _connection;
        var delay = world.DataDelay() * (world.Random.NextDouble() < world.Weights.AckLate ? 50 : 1);
        var lost = world.Random.NextDouble() < world.Weights.AckLoss || follower.Mysqld.AcksLost;
        if (ArrivalTime(_acknowledgements) is not { } through)
        {
            return;
        }

        world.At(through + TimeSpan.FromMicroseconds(delay) + follower.Mysqld.AckDelay, () =>
        {
            if (world.Network.DataFlows(follower, source) && !lost)
            {
                source.WhenAwake(SimProcess.Mysqld, () => source.Mysqld.Acknowledge(life, follower.Id, position));
            }
            else if (source.Mysqld.LoginsWait && Attached && connection == _connection)
            {
                Drop(); // at other times the receiver connects again at once, which the model leaves out
            }
        });
    }

    /// <summary>Detects a partition by the missing heartbeat.</summary>
    private void Watch(long connection) => world.After(500_000, () =>
    {
        if (_stopped || !Attached || connection != _connection)
        {
            return;
        }

        if (!world.Network.DataFlows(source, follower))
        {
            Drop();
        }
        else
        {
            Watch(connection);
        }
    });

    /// <summary>The connection is gone; the receiver tries again.</summary>
    public void Drop()
    {
        Attached = false;
        _ = source.Mysqld.Dumps.Remove(this);
        Retry();
    }

    /// <summary>STOP REPLICA IO_THREAD, or the follower's mysqld died.</summary>
    public void Stop()
    {
        _stopped = true;
        Attached = false;
        _ = source.Mysqld.Dumps.Remove(this);
    }

    private void Retry() => world.After(300_000, () =>
    {
        if (!_stopped)
        {
            Connect();
        }
    });
}
