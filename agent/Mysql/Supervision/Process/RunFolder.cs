using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// The directory of <see cref="MysqldOptions.RunDirectory"/>, with room for mysqld's temporary files. They are beside the data: a large
/// ALTER or transaction can then use the whole volume instead of /tmp, which may be in memory.
/// </summary>
internal static class RunFolder
{
    public static void Make(MysqldOptions options)
    {
        SecretFile.CreateDirectory(options.RunDirectory);
        SecretFile.CreateDirectory(options.TemporaryDirectory);
    }

    /// <summary>Also removes the temporary files of a killed server. No server may be running with these options.</summary>
    public static void MakeClean(MysqldOptions options)
    {
        if (Directory.Exists(options.TemporaryDirectory))
        {
            Directory.Delete(options.TemporaryDirectory, recursive: true);
        }

        Make(options);
    }
}
