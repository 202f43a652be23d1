using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Forwarding;

/// <summary>Connects sessions to servers, from their beginning to their end.</summary>
internal sealed partial class ProxyLoop
{
    private void Take(ClientRoutes routes)
    {
        var announced = routes.Successor is not null && _selector.Routes.Successor != routes.Successor;
        _selector.Routes = routes;
        _stale.Follow(routes);
        _announcedAt = announced ? _now : _announcedAt;
        foreach (var session in _sessions.All())
        {
            switch (session)
            {
                case { Stage: SessionStage.Waiting, Timed: >= 0 }:
                    session.Refused.Clear();
                    Place(session);
                    break;
                case { Early: not null } when session.Epoch == routes.SuccessorEpoch && routes.Successor == session.Target:
                    break;
                case { Early: not null }
                    when session.Epoch != routes.Epoch || (routes.Writer ?? routes.Next ?? session.Target) != session.Target:
                    _counters.Add(ProxyCount.ClosedByEpoch);
                    CloseOrPlace(session);
                    break;
                case { Early: not null } when routes.Writer is not null:
                    Release(session);
                    break;
                case { Early: not null }:
                    break;
                case { ReadWrite: true, Stage: SessionStage.Open or SessionStage.Connecting or SessionStage.Leaving }
                    when session.Epoch != routes.Epoch:
                    End(session);
                    break;
                case { Stage: SessionStage.Leaving } when routes.Successor is null:
                    session.Stage = SessionStage.Open;
                    break;
                case { ReadWrite: true, Stage: SessionStage.Open } when announced && crew.DisconnectsEarly():
                    DisconnectEarly(session);
                    break;
                case { Port: ClientPort.ReadOnly, Stage: SessionStage.Open or SessionStage.Connecting }
                    when !routes.Serving.Contains(session.Target!.Node):
                case { Port: ClientPort.Binlog, Stage: SessionStage.Open or SessionStage.Connecting }
                    when !routes.BinlogSources.Contains(session.Target!):
                    _counters.Add(ProxyCount.ClosedByServing);
                    CloseOrPlace(session);
                    break;
            }
        }
    }

    /// <summary>
    /// Ends a session whose epoch is closed. If it waits for an answer, it gets a moment for it, so that the client of a commit knows the
    /// result.
    /// </summary>
    private void End(Session session)
    {
        if (session is { Used: true, IsQuiet: false })
        {
            session.Stage = SessionStage.Ending;
            _sessions.Time(session, _now + (long)_options.LastAnswer.TotalMilliseconds);
            return;
        }

        _counters.Add(ProxyCount.ClosedByEpoch);
        CloseOrPlace(session);
    }

    /// <summary>
    /// The leader is about to stop for a switchover. Half of its clients are disconnected and log in to the next one, while the other half
    /// continue to write. So not all of them have to log in after the change.
    /// </summary>
    private void DisconnectEarly(Session session)
    {
        if (session is { Used: true, IsQuiet: false })
        {
            session.Stage = SessionStage.Leaving;
            return;
        }

        _counters.Add(ProxyCount.ClosedByEpoch);
        CloseOrPlace(session);
    }

    /// <summary>The leader is writable now, so the client's login can be completed.</summary>
    private void Release(Session session)
    {
        var kept = session.Early!.TakeKept();
        session.Early = null;
        if (_gate.WouldBeLate(session))
        {
            _counters.Add(ProxyCount.ClosedByEpoch);
            Close(session);
        }
        else if (session.Stage == SessionStage.Early)
        {
            Leave(session, SessionStage.Open);
            var isGiven = _relay.Give(session.Client, kept.Span);
            if (isGiven)
            {
                _interest.Update(session);
            }
            else
            {
                Close(session);
            }
        }
    }

    /// <summary>Closes a session, or gives it another server if the client has received nothing yet and would not notice.</summary>
    private void CloseOrPlace(Session session)
    {
        if (session.Used)
        {
            Close(session);
            return;
        }

        LeaveServer(session);
        session.Since = _now;
        Place(session);
    }

    /// <summary>Connects the session to a server, or lets it wait for one.</summary>
    private void Place(Session session)
    {
        if (session.Port == ClientPort.Binlog && _options.LeaseRuns())
        {
            session.Refused.Add(_options.Self); // a former leader may follow before its lease has ended
        }

        if ((_selector.Routes.Writer is null || _now - _announcedAt < AnnouncementTimeout)
            && _selector.JoinSuccessor(session.ReadWrite, session.Refused) is { } successor
            && Connect(session, successor, new EarlyLogin(announced: true), _selector.Routes.SuccessorEpoch))
        {
            return;
        }

        while (_selector.Join(session) is { } target)
        {
            var isConnecting = Connect(session, target, early: null, _selector.Routes.Epoch);
            if (isConnecting)
            {
                return;
            }
        }

        if (_selector.JoinEarly(session.ReadWrite, session.Refused) is { } next)
        {
            var isJoining = Connect(session, next, new EarlyLogin(announced: false), _selector.Routes.Epoch);
            if (isJoining)
            {
                return;
            }
        }

        if (session.Stage != SessionStage.Waiting || session.Timed < 0)
        {
            Wait(session);
        }
    }

    /// <param name="target">The server, whose load already includes this session.</param>
    private bool Connect(Session session, RouteTarget target, EarlyLogin? early, long epoch)
    {
        var socket = Hosts.Connect(session, target);
        if (socket < 0)
        {
            _selector.Left(target.Node);
            _counters.Add(ProxyCount.ConnectFailed);
            session.Refused.Add(target.Node);
            return false;
        }

        Leave(session, SessionStage.Connecting);
        session.Target = target;
        session.Epoch = epoch;
        session.Server.Socket = socket;
        session.Early = early;
        _sessions.Time(session, _now + (long)_options.ConnectWithin.TotalMilliseconds);
        _interest.Set(session, Readiness.PeerEnded, Readiness.Output);
        return true;
    }

    private void Wait(Session session)
    {
        var mayWait = crew.MayWait();
        if (!mayWait)
        {
            _counters.Add(ProxyCount.TurnedAway);
            CloseWithError(session, $"there is no server to connect to now, and {_options.MostWaiting} clients wait for one already");
            return;
        }

        _counters.Add(ProxyCount.Waited);
        session.Stage = SessionStage.Waiting;
        _sessions.Time(session, session.Since + (long)_options.Timeout.TotalMilliseconds);
        _interest.Set(session, Readiness.PeerEnded, Readiness.None);
    }

    private void Leave(Session session, SessionStage next)
    {
        if (session is { Stage: SessionStage.Waiting, Timed: >= 0 })
        {
            crew.EndWait();
        }

        session.Stage = next;
        _sessions.Untime(session);
    }

    private void Connected(Session session)
    {
        if (SocketCalls.ErrorOf(session.Server.Socket) != 0)
        {
            ConnectFailed(session);
        }
        else if (SocketCalls.IsConnected(session.Server.Socket) && !Hosts.Delays(session))
        {
            Leave(session, session.Early is null ? SessionStage.Open : SessionStage.Early);
            if (session.Early is not null)
            {
                _counters.Add(ProxyCount.Waited);
                _sessions.Time(session, session.Since + (long)_options.Timeout.TotalMilliseconds);
            }

            _interest.Update(session);
        }

        // Otherwise the session waits, or this is a stale event from its previous server.
    }

    /// <summary>A follower that does not answer is not tried again for this client. A leader is, as long as the client waits.</summary>
    private void ConnectFailed(Session session)
    {
        _counters.Add(ProxyCount.ConnectFailed);
        session.Refused.Add(session.Target!.Node);
        LeaveServer(session);
        Place(session);
    }

    /// <summary>Tells a client that got no server why, and closes the connection.</summary>
    private void CloseWithError(Session session, string why)
    {
        _ = SocketCalls.Send(session.Client.Socket, ErrorPacket.Of(ErrorPacket.NoServer, why));
        Close(session);
    }

    private void LeaveServer(Session session)
    {
        var server = session.Server;
        if (server.Socket < 0)
        {
            return;
        }

        _selector.Left(session.Target!.Node);
        _relay.Forget(server);
        if (server.Asked != Readiness.None)
        {
            // Closing the socket does not remove it while a child process that is just being started has it open too, and by then the
            // session may have another server.
            poller.Remove(server.Socket);
        }

        SocketCalls.Close(server.Socket);
        server.Clear();
        session.Early = null;
        session.Passage?.End();
        Leave(session, SessionStage.Waiting);
    }

    private void Close(Session session)
    {
        Leave(session, session.Stage);
        LeaveServer(session);
        _relay.Forget(session.Client);
        SocketCalls.Close(session.Client.Socket);
        _counters.Add(ProxyCounters.NowOn(session.Port), -1);
        _ = Interlocked.Decrement(ref _clients);
        _sessions.Remove(session);
    }
}
