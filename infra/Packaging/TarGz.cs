using System.Formats.Tar;

namespace MySqlHa.Packaging;

/// <summary>Reproducible archives: the same files always give the same bytes.</summary>
internal static class TarGz
{
    /// <summary>The timestamp of every file. It is in the past on every machine.</summary>
    private static readonly DateTimeOffset Made = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Adds each file's parent folders before it, as dpkg requires.</summary>
    public static byte[] Of(IEnumerable<PackageFile> files)
    {
        using var plain = new MemoryStream();
        // dpkg reads no pax headers.
        using (var tar = new TarWriter(plain, TarEntryFormat.Ustar, leaveOpen: true))
        {
            foreach (var file in WithFolders(files))
            {
                var entry = new UstarTarEntry(file.Type, "./" + file.Path.TrimStart('/'))
                {
                    Mode = file.Mode,
                    ModificationTime = Made,
                    UserName = "root",
                    GroupName = "root",
                };
                if (file.Target is not null)
                {
                    entry.LinkName = file.Target;
                }
                else if (file.Type == TarEntryType.RegularFile)
                {
                    entry.DataStream = new MemoryStream(file.Content);
                }

                tar.WriteEntry(entry);
            }
        }

        return Gzip.Of(plain.GetBuffer().AsSpan(0, (int)plain.Length));
    }

    private static IEnumerable<PackageFile> WithFolders(IEnumerable<PackageFile> files)
    {
        var all = new SortedDictionary<string, PackageFile>(StringComparer.Ordinal) { [""] = PackageFile.Folder("/") };
        foreach (var file in files)
        {
            for (var slash = file.Path.IndexOf('/'); slash >= 0; slash = file.Path.IndexOf('/', slash + 1))
            {
                var folder = file.Path[..(slash + 1)];
                _ = all.TryAdd(folder, PackageFile.Folder(folder));
            }

            all[file.Path] = file;
        }

        return all.Values;
    }
}
