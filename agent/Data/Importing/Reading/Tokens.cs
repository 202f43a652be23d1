using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>The tokens of a dump's statement, with their places.</summary>
internal sealed class Tokens : SqlTokens
{
    /// <param name="withRows">False: the tokens of an INSERT end with VALUES.</param>
    public Tokens(Statement statement, SqlDialect dialect, bool withRows = false)
        : base(statement.Text, dialect, withRows)
    {
        Statement = statement;
        if (IsCutOff)
        {
            throw new ImportException(
                Place, $"this statement has more than {Limit} words and signs; split it");
        }
    }

    public Statement Statement { get; }

    public Place Place => Statement.Place;

    public Place PlaceOf(int at) =>
        Place with { Line = Place.Line + Statement.Text.Span[..StartOf(at)].Count((byte)'\n') };
}
