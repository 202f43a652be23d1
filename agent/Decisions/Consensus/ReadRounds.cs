namespace MySqlHa.Consensus;

/// <summary>
/// ReadIndex (thesis §6.4): if a majority answers a leader in a round that began after the request, it was still the leader when the
/// request arrived, so no other node had committed anything.
/// </summary>
internal sealed class ReadRounds
{
    private readonly List<Request> _requests = [];

    public long Round { get; private set; }

    public bool Any => _requests.Count > 0;

    public void Begin() => Round = 0;

    public void Clear() => _requests.Clear();

    public void Add(long context, long index) => _requests.Add(new Request(context, index, Round: null));

    public void StartRound()
    {
        if (_requests.Exists(r => r.Round is null))
        {
            Round++;
            for (var i = 0; i < _requests.Count; i++)
            {
                _requests[i] = _requests[i] with { Round = _requests[i].Round ?? Round };
            }
        }
    }

    /// <param name="confirmed">A majority answered this round.</param>
    public void Confirm(long confirmed, Outbox output)
    {
        foreach (var request in _requests.Where(r => r.Round <= confirmed))
        {
            output.Confirm(new ReadConfirmed(request.Context, request.Index));
        }

        _ = _requests.RemoveAll(r => r.Round <= confirmed);
    }

    private sealed record Request(long Context, long Index, long? Round);
}
