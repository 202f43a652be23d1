namespace MySqlHa.Tests.Simulator;

/// <summary>A statement that changes the data dictionary.</summary>
internal abstract record Ddl
{
    /// <summary>CREATE DATABASE IF NOT EXISTS, or DROP DATABASE IF EXISTS.</summary>
    internal sealed record Schema(string Name, bool Creates) : Ddl;

    /// <summary>ALTER TABLE: it runs for this time before it is logged, and as long again in each applier.</summary>
    internal sealed record AlterTable(int Micros) : Ddl;
}
