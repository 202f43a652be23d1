using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>What the stored code that a statement can reach may do to the session.</summary>
internal sealed record ReachedCode(SqlTraits Traits, ImmutableHashSet<InsertTarget> IdSources)
{
    public static readonly ReachedCode None = new(SqlTraits.None, []);
}

/// <summary>
/// Finds stored code by the words of a statement. It can reach an object if it names it, and names its schema or runs in it. Thread-safe.
/// </summary>
public sealed class CodeIndex(string version, IEnumerable<CodeObject> objects)
{
    public static readonly CodeIndex Unknown = new("", []);

    private const SqlTraits Relevant = SqlTraits.NotRepeatable | SqlTraits.ReadsInsertId;
    private readonly Dictionary<SqlName, (SqlName Schema, CodeObject Code)[]> _byName = objects
        .GroupBy(code => SqlName.Of(code.Name), code => (SqlName.Of(code.Schema), code))
        .ToDictionary(named => named.Key, named => named.ToArray());

    public string Version => version;

    internal SqlTraits AllTraits => Objects.Aggregate(SqlTraits.None, (all, code) => all | code.Traits);

    private IEnumerable<CodeObject> Objects => _byName.Values.SelectMany(named => named).Select(one => one.Code);

    /// <summary>What this code may do by itself, without the code that it reaches.</summary>
    public static SqlTraits TraitsOf(StoredDefinition definition) => SqlEffects.Of(definition).Traits & Relevant;

    /// <summary>Gives each object the effects of all that it reaches, and leaves out those without any.</summary>
    public static StoredCode Summarize(IReadOnlyList<StoredDefinition> definitions)
    {
        var effects = definitions.Select(SqlEffects.Of).ToList();
        var found = new List<CodeObject>();
        var previousSize = -1L;
        while (Size(found) != previousSize)
        {
            previousSize = Size(found);
            var index = new CodeIndex("", found);
            var described = definitions.Zip(effects, index.Describe);
            found = [.. described.SelectMany(ofDefinition => ofDefinition)];
        }

        var unversioned = new StoredCode("", found);
        var json = JsonSerializer.SerializeToUtf8Bytes(unversioned, ProxyJson.Default.StoredCode);
        return new StoredCode(Convert.ToHexString(SHA256.HashData(json)), found);

        // It grows with every new effect.
        static long Size(List<CodeObject> found) =>
            found.Sum(code => (long)code.Traits + code.IdSources.Count);
    }

    /// <summary>The objects that the other index lacks, or has with other effects.</summary>
    internal CodeIndex Without(CodeIndex other)
    {
        return other == this ? Unknown : new CodeIndex("", Objects.ExceptBy(other.Objects.Select(Key), Key));

        static (string, string, bool, SqlTraits) Key(CodeObject code) => (code.Schema, code.Name, code.IsTrigger, code.Traits);
    }

    internal ReadOnlySpan<(SqlName Schema, CodeObject Code)> Named(SqlName name) =>
        _byName.GetValueOrDefault(name);

    internal ReachedCode ReachedBy(SqlEffects text) =>
        ReachedBy(text.Words, text.Traits.HasFlag(SqlTraits.ChangesRows));

    private ReachedCode ReachedBy(HashSet<SqlName> words, bool firesTriggers)
    {
        var reached = ReachedCode.None;
        foreach (var word in words)
        {
            foreach (var (schema, code) in Named(word))
            {
                if (words.Contains(schema) && (firesTriggers || !code.IsTrigger))
                {
                    var idSources = reached.IdSources.Union(code.IdSources);
                    reached = new ReachedCode(reached.Traits | code.Traits, idSources);
                }
            }
        }

        return reached;
    }

    /// <summary>A write to a view fires the triggers of its tables, so a view also stands for these.</summary>
    private IEnumerable<CodeObject> Describe(StoredDefinition definition, SqlEffects text)
    {
        var own = Combined(definition.Kind == StoredKind.Trigger, ReachedBy(text));
        List<CodeObject> all = [own];
        if (definition.Kind == StoredKind.View)
        {
            all.Add(Combined(isTrigger: true, ReachedBy(text.Words, firesTriggers: true)));
        }

        return all.Where(code => code.Traits != SqlTraits.None || code.IdSources.Count > 0);

        CodeObject Combined(bool isTrigger, ReachedCode reached) => new(
            definition.Schema,
            definition.Name,
            isTrigger,
            (text.Traits | reached.Traits) & Relevant,
            [.. reached.IdSources.Union(text.IdSources)]);
    }
}
