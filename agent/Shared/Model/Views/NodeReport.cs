using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A node's settings and logs for <c>mysqlha report</c>. All its text is <see cref="Shareable"/>.</summary>
public sealed record NodeReport(ImmutableArray<ReportFile> Files);

/// <param name="Name">Like <c>mysqld.log</c>.</param>
public sealed record ReportFile(string Name, string Text)
{
    /// <summary>What the text lacks, and why; null: nothing.</summary>
    public string? Missing { get; init; }
}
