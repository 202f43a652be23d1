using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

/// <summary>Transactions from the end of a follower's relay log, as a log of their own.</summary>
public sealed record RelayLogExtract(GtidSet Set, byte[] Events)
{
    /// <summary>
    /// Reads the first of the wanted transactions, as many as fit. Throws <see cref="IOException"/> if that is none. The receiver has to be
    /// off, and has to have received all of them completely.
    /// </summary>
    public static RelayLogExtract Read(string dataDirectory, GtidSet wanted, int mostBytes)
    {
        var collector = new Collector(wanted, mostBytes);
        foreach (var path in FilesWith(dataDirectory, wanted))
        {
            using var log = BinlogReader.Open(path) ?? throw new IOException($"{path} is encrypted or damaged");
            while (!collector.IsFull && log.Next())
            {
                collector.Add(log);
            }
        }

        return collector.Result();
    }

    /// <summary>Reads only heads, newest first. A transaction may begin one file before it is counted.</summary>
    private static IEnumerable<string> FilesWith(string dataDirectory, GtidSet wanted)
    {
        var files = BinlogArchive.LogFiles(dataDirectory, "relay").ToList();
        var first = files.FindLastIndex(path => BinlogFile.ReadBefore(path)?.Common(wanted).IsEmpty == true);
        return files.Skip(first - 1);
    }

    private sealed class Collector(GtidSet wanted, int mostBytes)
    {
        private readonly List<Collected> _transactions = [];
        private Collected? _current;
        private byte[] _format = [];
        private bool _hasChecksums;
        private long _bytes;

        public bool IsFull { get; private set; }

        public void Add(BinlogReader log)
        {
            switch (log.Type)
            {
                case BinlogEvent.FormatDescription when _transactions.Count == 0:
                    _hasChecksums = log.HasChecksums();
                    _format = BytesOf(log);
                    return;
                case BinlogEvent.FormatDescription or BinlogEvent.PreviousGtids or BinlogEvent.Rotate or BinlogEvent.Stop:
                    return;
                case BinlogEvent.Gtid or BinlogEvent.TaggedGtid or BinlogEvent.AnonymousGtid:
                    Begin(BinlogGtids.Read(log));
                    break;
            }

            if (_current is not null)
            {
                Append(_current, log);
            }
        }

        public RelayLogExtract Result()
        {
            if (_transactions.Count == 0)
            {
                throw new IOException(IsFull
                    ? $"a transaction has over {mostBytes >> 20} MiB, so the failover waits until this node has applied its backlog"
                    : $"the relay log lacks {wanted}");
            }

            using var log = new MemoryStream();
            log.Write(BinlogReader.Magic);
            log.Write(_format);
            var sequence = 0L;
            foreach (var events in _transactions.Select(transaction => transaction.Events))
            {
                // The applier's logical clock begins again with each binary log of the source.
                var before = sequence;
                sequence = BinlogGtids.SequenceIn(events[0]);
                var continuesClock = before > 0 && sequence == before + 1;
                log.Write(continuesClock ? events[0] : BinlogGtids.AsBarrier(events[0], _hasChecksums) ?? events[0]);
                events.Skip(1).ToList().ForEach(one => log.Write(one));
            }

            var gtids = _transactions.Select(transaction => GtidSet.Of(transaction.Gtid.Source, transaction.Gtid.Number));
            return new RelayLogExtract(gtids.Aggregate((all, one) => all.Union(one)), log.ToArray());
        }

        private static byte[] BytesOf(BinlogReader log)
        {
            using var bytes = new MemoryStream();
            log.CopyTo(bytes, 0, long.MaxValue);
            return bytes.ToArray();
        }

        /// <summary>A transaction that a lost connection cut off is received again from its beginning.</summary>
        private void Begin((string Source, long Number)? gtid)
        {
            if (_current is not null && _current.Gtid == gtid)
            {
                DropCurrent();
            }

            _current = gtid is var (source, number) && wanted.Contains(source, number) ? new Collected((source, number), []) : null;
            if (_current is not null)
            {
                _transactions.Add(_current);
            }
        }

        private void Append(Collected transaction, BinlogReader log)
        {
            var length = log.End - log.Start;
            if (_bytes + length > mostBytes)
            {
                IsFull = true;
                DropCurrent();
                return;
            }

            transaction.Events.Add(BytesOf(log));
            _bytes += length;
        }

        private void DropCurrent()
        {
            _bytes -= _current!.Events.Sum(one => one.Length);
            _transactions.RemoveAt(_transactions.Count - 1);
            _current = null;
        }
    }

    private sealed record Collected((string Source, long Number) Gtid, List<byte[]> Events);
}
