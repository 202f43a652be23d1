using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Supervision;

/// <summary>An executable that a test writes and then runs.</summary>
internal static class ShellScript
{
    /// <summary>
    /// Writes the script in a separate process and renames it into place. If this process wrote it, a child forked by a concurrent test
    /// could inherit the open file. Until that child calls exec, execve(2) would refuse the script with ETXTBSY.
    /// </summary>
    internal static void Write(string path, string lines)
    {
        const string Writer = "printf '#!/bin/sh\\n%s\\n' \"$1\" > \"$2.new\" && chmod 700 \"$2.new\" && mv \"$2.new\" \"$2\"";
        _ = new ProgramCall("/bin/sh", "-c", Writer, "sh", lines, path).Run();
    }
}
