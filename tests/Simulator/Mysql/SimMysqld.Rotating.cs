namespace MySqlHa.Tests.Simulator;

/// <summary>
/// If the binary log is full after a commit, mysqld rotates it. The rotation waits for all written commits to complete, and blocks new
/// writes until then.
/// </summary>
internal sealed partial class SimMysqld
{
    private const int FileLength = 100; // transactions
    private readonly List<(Action Write, Action<bool> Told)> _writers = [];
    private int _fileEnds = FileLength;
    private bool _rotates;

    /// <summary>The next commit that is complete is the last of its file.</summary>
    public void FillFile() => _fileEnds = 0;

    private bool WaitsForNextFile(Action write, Action<bool> told)
    {
        if (_rotates)
        {
            _writers.Add((write, told));
        }

        return _rotates;
    }

    private void Rotate()
    {
        _rotates |= Binlog.Count >= _fileEnds;
        if (_rotates && _waiting.Count == 0)
        {
            (_rotates, _fileEnds) = (false, Binlog.Count + FileLength);
            Flushes?.Engine.Rotate();
            var writers = _writers.ToList();
            _writers.Clear();
            writers.ForEach(w => w.Write());
        }
    }

    private void ForgetWriters()
    {
        _rotates = false;
        var writers = _writers.ToList();
        _writers.Clear();
        writers.ForEach(w => w.Told(false));
    }
}
