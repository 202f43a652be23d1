using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Tests.Contracts.Conventions;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The meaning and the remedy are documented for each reason (ReasonCodes) and alert (docs/operation/runbook.md).</summary>
public sealed partial class ReasonCodeTests
{
    private static readonly string[] Parts = ["What it means", "What to check", "What to do"];

    [Fact]
    public void Each_declared_code_is_used_and_has_a_meaning_and_a_remedy()
    {
        var used = Use().Matches(AgentSources()).Select(use => use.Value).ToHashSet();
        var declared = (
            from type in (Type[])[typeof(ReasonCodes), typeof(RequestCodes), typeof(EventCodes)]
            from field in type.GetFields()
            let code = field.GetValue(null) as DeclaredCode
            where code is not null
            select (Field: $"{type.Name}.{field.Name}", Code: code)).ToList();

        // The reference has remedies only for reasons, so some events are declared as reasons too.
        var events = declared.Where(one => one.Code is EventCode && used.Contains(one.Field)).Select(one => one.Code.Name).ToHashSet();
        Repository.None(
            declared.Where(one => !used.Contains(one.Field) && !events.Contains(one.Code.Name))
                .Select(one => $"{one.Field} is not used: remove it"));
        Assert.Distinct(declared.Select(one => (one.Code.GetType(), one.Code.Name)));
        Assert.DoesNotContain(ReasonCodes.Descriptions, r => r.Meaning.Length == 0 || r.Remedy.Length == 0);
    }

    [Fact]
    public void Only_serialisers_make_a_reason_from_the_text_of_a_code()
    {
        var fromText = typeof(Reason).GetConstructor([typeof(string), typeof(string)])!;
        var callers = CompiledCode.Shipped.Where(one => one.Member == fromText).Select(one => one.By.DeclaringType!).ToList();
        Assert.Contains(typeof(Reason), callers);
        Repository.None(
            from caller in callers
            where caller != typeof(Reason) && !(caller.DeclaringType ?? caller).IsSubclassOf(typeof(JsonSerializerContext))
            select $"{caller} makes a reason from a string: declare its code");
    }

    [Fact]
    public void No_decision_compares_the_text_of_a_code()
    {
        Assert.Matches(Comparison(), "hold is { Why.Code: \"paused\" }");
        Repository.None(Comparison().Matches(AgentSources()).Select(found => $"{found.Value}…: use Reason.Is with a declared code"));
    }

    [Fact]
    public void Each_alert_says_what_it_means_what_to_check_and_what_to_do()
    {
        var sections = SectionsOf(Repository.Lines("docs/operation/runbook.md"));
        Assert.NotEmpty(AlertRules.All);
        Repository.None(
            from alert in AlertRules.All
            from part in Parts
            where !sections.GetValueOrDefault(alert.Name, "").Contains($"**{part}.**", StringComparison.Ordinal)
            select $"docs/operation/runbook.md, '{alert.Name}': add a paragraph **{part}.**");
        string[] sample = ["## A", "**What it means.** x", "```", "# NAME", "```", "**What to do.** y", "## B", "**What to check.** z"];
        Assert.Equal("## A\n**What it means.** x\n\n\n\n**What to do.** y\n", SectionsOf(sample)["A"]);
    }

    private static Dictionary<string, string> SectionsOf(string[] lines)
    {
        var (sections, name) = (new Dictionary<string, string>(), "");
        foreach (var line in Reference.WithoutCode(lines))
        {
            var rank = line.TakeWhile(c => c == '#').Count();
            name = rank is 1 or 2 ? line[rank..].Trim() : name;
            sections[name] = sections.GetValueOrDefault(name, "") + line + "\n";
        }

        return sections;
    }

    private static string AgentSources() =>
        string.Join(
            '\n', Repository.Sources.Where(file => file.StartsWith("agent/", StringComparison.Ordinal)).SelectMany(Repository.Lines));

    [GeneratedRegex(@"\b(?:Reason|Request|Event)Codes\.\w+")]
    private static partial Regex Use();

    [GeneratedRegex(@"\bCode(?::| ==| !=| is| is not)\s+\(?""[a-z-]+")]
    private static partial Regex Comparison();
}
