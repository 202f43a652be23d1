using System.Collections.Immutable;
using System.Reflection;
using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The double's classes are compared with the providers' own declarations for TypeScript.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed partial class DeclarationTests
{
    private const BindingFlags Any = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    [Theory]
    [InlineData("Aws")]
    [InlineData("Command")]
    public void Every_input_and_output_of_the_double_is_declared_alike(string package)
    {
        var sdk = typeof(Pulumi.Deployment).Assembly;
        Assert.SkipUnless(sdk == typeof(Pulumi.Aws.Ec2.Vpc).Assembly, "the real SDK is in use");
        Assert.SkipWhen(Programs.OnPath("npm") is null, "needs npm");
        var folder = Assert.IsType<string>(Programs.Tool($"fetch-declarations {package}"));
        var (files, wrong, count) = (new Dictionary<string, string>(), new List<string>(), 0);
        foreach (var type in sdk.GetExportedTypes().Where(t => !t.IsAbstract && t.Namespace!.Split('.').ElementAtOrDefault(1) == package))
        {
            string? body = null;
            foreach (var (name, required, kind) in MembersOf(type))
            {
                var found = Member().Matches(body ??= BodyOf(type)).FirstOrDefault(m => m.Groups["name"].Value == name)?.Groups;
                var text = found?["type"].Value ?? "";
                var why = found is null ? "does not exist"
                    : found["doc"].Value.Contains("@deprecated", StringComparison.Ordinal) ? "is deprecated"
                    : required == found["optional"].Success ? $"is {(required.Value ? "optional" : "required")}"
                    : kind != (text.Contains("[]", StringComparison.Ordinal) ? "list"
                        : text.Contains('{', StringComparison.Ordinal) ? "map" : "")
                    ? $"is a {text}" : null;
                wrong.AddRange(why is null ? [] : [$"{type.FullName}.{name} {why}"]);
                count++;
            }
        }

        Repository.None(wrong);
        Assert.InRange(count, 40, 2000);

        string BodyOf(Type type)
        {
            var path = type.Namespace!.ToLowerInvariant().Split('.')[2..];
            var stem = Suffix().Replace(type.Name, "");
            var isNested = path is [_, "inputs" or "outputs"];
            var file = isNested ? $"types/{path[1][..^1]}" : Path.Combine([.. path, char.ToLowerInvariant(stem[0]) + stem[1..]]);
            var all = files[file] = files.GetValueOrDefault(file) ?? File.ReadAllText(Path.Combine(folder, $"{file}.d.ts"));
            return new Regex($@"^( *)(?:export )?(?:interface|declare class) (?:{type.Name}|{(isNested ? stem : type.Name)}) .*?^\1}}",
                    RegexOptions.Singleline | RegexOptions.Multiline)
                .Match(all, isNested ? all.IndexOf($"namespace {path[0]} {{", StringComparison.Ordinal) : 0).Value;
        }
    }

    /// <summary>Only inputs say whether they are required.</summary>
    private static IEnumerable<(string Name, bool? Required, string Kind)> MembersOf(Type type)
    {
        var marked =
            from member in type.GetMembers(Any)
            from mark in member.CustomAttributes
            where mark.AttributeType.Name is "InputAttribute" or "OutputAttribute" && member.DeclaringType!.Namespace != "Pulumi"
            select ((string)mark.ConstructorArguments[0].Value!, mark.ConstructorArguments.ElementAtOrDefault(1).Value as bool?,
                KindOf((member as FieldInfo)?.FieldType ?? ((PropertyInfo)member).PropertyType));
        var results =
            type.GetConstructors(Any).Where(c => c.CustomAttributes.Any(a => a.AttributeType.Name == "OutputConstructorAttribute"));
        return marked.Concat(results.SelectMany(c => c.GetParameters()).Select(p => (p.Name!, (bool?)null, KindOf(p.ParameterType))));

        static string KindOf(Type value) => value.Name switch
        {
            "Output`1" => KindOf(value.GenericTypeArguments[0]),
            "InputList`1" or "List`1" or "ImmutableArray`1" => "list",
            "InputMap`1" or "Dictionary`2" or "ImmutableDictionary`2" => "map",
            _ => "",
        };
    }

    [GeneratedRegex(@"(?<doc>/\*\*(?>.*?\*/)\s*)?^ +(?:readonly )?(?<name>\w+)(?<optional>\?)?: (?<type>[^\n]*)",
        RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Member();

    [GeneratedRegex("(Args|Result)$")]
    private static partial Regex Suffix();
}
