namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>An action on a mysqld by an agent or a client, or a fault.</summary>
internal enum Verb
{
    /// <summary>A client commits a row. The sequence waits for it no longer than for other steps.</summary>
    Write,

    /// <summary>Every part of an agent's promotion: receiver off, W = 1, writable, open to clients.</summary>
    Lead,

    /// <summary>Makes the server read-only and waits for that statement to return.</summary>
    Demote,

    /// <summary>Replicates from the other server, with acknowledgements.</summary>
    Follow,

    /// <summary>Stops the receiver, reports all held transactions and applies them.</summary>
    Promise,

    StopApplier,
    StartApplier,

    /// <summary>A reader locks the table, so the applier waits for it.</summary>
    Block,
    Unblock,

    /// <summary>The agent kills the sessions that block the applier.</summary>
    Free,

    /// <summary>kill -9.</summary>
    Kill,
    Start,

    /// <summary>All files of the relay log are emptied while mysqld is down.</summary>
    Tear,

    /// <summary>The relay log is deleted on purpose.</summary>
    DropRelayLog,

    /// <summary>All binary logs but the last expire.</summary>
    Expire,

    /// <summary>Replaces the server's data with that of the other server.</summary>
    Clone,

    /// <summary>A client prepares an XA transaction, identified by <see cref="Act.Other"/>.</summary>
    PrepareXa,

    /// <summary>Another client commits the XA transaction, on any server that has it.</summary>
    CommitXa,

    /// <summary>A reporting job runs ANALYZE on a temporary table.</summary>
    Analyze,

    /// <summary>While mysqld is down, the commits that waited and that the other server does not hold are cut from its log.</summary>
    Rewind,

    /// <summary>Changes a setting; <see cref="Act.Other"/> is the index in <see cref="SettingChange.All"/>.</summary>
    Configure,
}

/// <summary>One step of a <see cref="Course"/>: the action, its node, and an optional second node or argument.</summary>
internal sealed record Act(Verb Verb, int Node, int Other = -1)
{
    public override string ToString() => Other < 0 ? $"{Verb} {Node}" : $"{Verb} {Node} {Other}";
}
