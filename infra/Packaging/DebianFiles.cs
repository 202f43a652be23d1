using System.Reflection;
using System.Text;

namespace MySqlHa.Packaging;

/// <summary>The files in Debian/, with LF line endings on every system.</summary>
public static class DebianFiles
{
    public static byte[] Read(string name) => Encoding.UTF8.GetBytes(Text(name));

    public static string Text(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"infra/Packaging/Debian has no file {name}");
        using var reader = new StreamReader(stream, Encoding.UTF8);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
