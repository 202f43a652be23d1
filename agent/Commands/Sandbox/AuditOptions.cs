using System.CommandLine;
using MySqlHa.Configuration;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>The options with which 'up' switches the audit on and off.</summary>
internal static class AuditOptions
{
    public static readonly Option<bool> Off = new("--no-audit") { Description = "Switch the audit off", Arity = ArgumentArity.Zero };

    private static readonly Option<string[]> On = new("--audit")
    {
        Description = "Record logins, changes of definitions and accounts, and statements that name these tables. Needs --backup",
        HelpName = "SCHEMA.TABLE",
        Arity = ArgumentArity.ZeroOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    public static void AddTo(Command up)
    {
        up.Options.Add(On);
        up.Options.Add(Off);
        up.Validators.Add(result =>
        {
            if (result.GetResult(On) is not null && result.GetValue(Off))
            {
                result.AddError("--audit and --no-audit: pass only one of them");
            }

            foreach (var wrong in (result.GetValue(On) ?? []).Where(table => !AuditSection.TryTable(table, out _)))
            {
                result.AddError($"--audit: '{PlainText.OneLine(wrong)}' is not allowed; allowed: {AuditSection.Tables}");
            }
        });
    }

    /// <summary>See <see cref="SandboxSettings.Audit"/>. Null: the option is not given.</summary>
    public static string? TablesOf(ParseResult parse) => parse.GetResult(On) is null ? null : string.Join(',', parse.GetValue(On) ?? []);
}
