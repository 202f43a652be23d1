using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Installation;

/// <summary>One run of ssh with a shell on the machine. The shell reads a script, and the script reads the rest of the input.</summary>
internal sealed class SshProcess : IConversation
{
    private const string Mark = ":: ";

    private readonly Process _process;
    private readonly Task<string> _error;

    /// <summary>Throws <see cref="InstallException"/> if ssh cannot be run.</summary>
    public SshProcess(string program, IEnumerable<string> words)
    {
        var start = new ProcessStartInfo(program, words)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false),
            StandardOutputEncoding = Encoding.UTF8,
            StandardErrorEncoding = Encoding.UTF8,
        };
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new InstallException($"'{program}' cannot be run ({e.Message}): install OpenSSH's client");
        }

        _error = _process.StandardError.ReadToEndAsync();
    }

    /// <summary>Writes a text and the bytes after it. If <paramref name="last"/> is true, this closes the input.</summary>
    public async Task WriteAsync(string text, byte[] input, bool last, CancellationToken cancellation)
    {
        try
        {
            var stdin = _process.StandardInput;
            // The machine runs Linux, so line ends are not converted to those of this computer.
            await stdin.WriteAsync(text.AsMemory(), cancellation);
            await stdin.FlushAsync(cancellation);
            await stdin.BaseStream.WriteAsync(input, cancellation);
            await stdin.BaseStream.FlushAsync(cancellation);
            if (last)
            {
                stdin.Close();
            }
        }
        catch (IOException)
        {
            // The process has ended. Its exit code and its last output say why.
        }
    }

    public Task WriteLineAsync(string line, CancellationToken cancellation) => WriteAsync(line + "\n", [], last: false, cancellation);

    public async Task<string?> NextLineAsync(CancellationToken cancellation)
    {
        while (await _process.StandardOutput.ReadLineAsync(cancellation) is { } line)
        {
            if (line.StartsWith(Mark, StringComparison.Ordinal))
            {
                return PlainText.OneLine(line[Mark.Length..]);
            }
        }

        return null;
    }

    public async Task<(int Code, string Error)> EndAsync(CancellationToken cancellation)
    {
        await _process.WaitForExitAsync(cancellation);
        return (_process.ExitCode, await _error.WaitAsync(cancellation));
    }

    public void Dispose()
    {
        try
        {
            _process.StandardInput.Close();
        }
        catch (IOException)
        {
            // It has ended already.
        }

        if (!_process.WaitForExit(TimeSpan.FromSeconds(2)))
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}
