namespace MySqlHa.Tests.Simulator;

/// <summary>What a link needs: read_only without super_read_only, and a second channel.</summary>
internal sealed partial class SimMysqld
{
    private bool _refusesClients;

    public SimChannel Channel => field ??= new SimChannel(world, this);

    public bool TakesClientWrites => Running && !ReadOnly && !Offline && !_refusesClients;

    /// <summary>The seconds that a follower shows while it is behind.</summary>
    public double ShownLag { get; set; } = 1;

    private double Lag => Executed.Contains(Received) ? 0
        : world.Mutation.Effects.LagsFromOriginalCommit && Relay.Find(t => !IsCommitted(t))?.OriginalCommit is { } at
            ? (world.Now - at).TotalSeconds
        : ShownLag;

    public void CloseForClients() => _refusesClients = true;

    public void StopEvents() => RunsEvents = false;
}
