using System.Runtime.InteropServices;

namespace MySqlHa.Infra.Build;

/// <summary>Runs an action if the process exits before disposal, unless it is killed (see <see cref="WorkFolder"/>).</summary>
internal sealed class ExitHook : IDisposable
{
    // These signals end a process without raising ProcessExit.
    private static readonly PosixSignal[] Silent = [PosixSignal.SIGINT, PosixSignal.SIGTERM, PosixSignal.SIGHUP, PosixSignal.SIGQUIT];

    private readonly PosixSignalRegistration[] _signals;
    private readonly Action _act;
    private int _done;

    public ExitHook(Action act)
    {
        _act = act;
        AppDomain.CurrentDomain.ProcessExit += OnExit;
        _signals = [.. Silent.Select(signal => PosixSignalRegistration.Create(signal, _ => Act()))];
    }

    public void Dispose()
    {
        _done = 1;
        AppDomain.CurrentDomain.ProcessExit -= OnExit;
        Array.ForEach(_signals, signal => signal.Dispose());
    }

    private void OnExit(object? sender, EventArgs e) => Act();

    private void Act()
    {
        if (Interlocked.Exchange(ref _done, 1) == 0)
        {
            _act();
        }
    }
}
