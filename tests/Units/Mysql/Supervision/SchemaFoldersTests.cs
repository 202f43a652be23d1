using MySqlHa.Supervision;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

/// <summary>The folder names are taken from a real mysqld.</summary>
public sealed class SchemaFoldersTests : IDisposable
{
    private readonly string _data = Directory.CreateTempSubdirectory("folders").FullName;

    public void Dispose() => Directory.Delete(_data, recursive: true);

    [Fact]
    public void Only_empty_folders_that_no_schema_owns_are_removed()
    {
        string[] schemas = ["mysql", "sys", "a-b", "x.y#z", "a@b", "ärger ß", "日本", "empty_one"];
        string[] owned = ["mysql", "sys", "a@002db", "x@002ey@0023z", "a@0040b", "@0krger@0020@1j", "@65e5@672c", "empty_one"];
        string[] others = ["#innodb_temp", "lost+found", "scratch", "full"];
        string[] left = ["late", "a@002ec", "@0krger"];
        foreach (var folder in owned.Concat(others).Concat(left))
        {
            _ = Directory.CreateDirectory(Path.Combine(_data, folder));
        }

        File.WriteAllText(Path.Combine(_data, "full", "t.ibd"), "");
        var removed = SchemaFolders.RemoveUnowned(_data, schemas, ["64M", "./scratch/"]);
        Assert.Equal(left.Order(StringComparer.Ordinal), removed.Order(StringComparer.Ordinal));
        var kept = Directory.GetDirectories(_data).Select(Path.GetFileName);
        Assert.Equal(owned.Concat(others).Order(StringComparer.Ordinal), kept.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Nothing_is_removed_if_the_server_lists_no_schemas()
    {
        _ = Directory.CreateDirectory(Path.Combine(_data, "late"));
        Assert.Empty(SchemaFolders.RemoveUnowned(_data, [], []));
        Assert.True(Directory.Exists(Path.Combine(_data, "late")));
    }
}
