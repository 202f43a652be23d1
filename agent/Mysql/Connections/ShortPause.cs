namespace MySqlHa.Connections;

/// <summary>
/// A pause of one millisecond, between two checks that clients wait for. <see cref="Task.Delay(int)"/> counts in the kernel's ticks, so it
/// takes up to 4 or 10 ms, depending on the kernel.
/// </summary>
public static class ShortPause
{
    public static Task WaitAsync() => Task.Run(static () => Thread.Sleep(1));
}
