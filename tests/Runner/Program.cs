using System.CommandLine;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>The command line. <c>./test --help</c> explains the options that it passes on.</summary>
internal static class Program
{
    private static readonly Argument<string[]> Projects = new("project");
    private static readonly Option<string> TierName = new("--tier") { Required = true };
    private static readonly Option<string> Results = new("--results") { Required = true };
    private static readonly Option<string> Commit = new("--commit") { Required = true };
    private static readonly Option<int> Lanes = new("--lanes") { Required = true };
    private static readonly Option<string?> Memory = new("--memory");
    private static readonly Option<string[]> Words = new("--word");
    private static readonly Option<int> Part = new("--part") { DefaultValueFactory = _ => 1 };
    private static readonly Option<int> Parts = new("--parts") { DefaultValueFactory = _ => 1 };
    private static readonly Option<bool> Resume = new("--resume");
    private static readonly Option<bool> OnlyFailed = new("--failed");
    private static readonly Option<bool> MaySkip = new("--may-skip");

    private static Task<int> Main(string[] args)
    {
        RootCommand command = [Projects, TierName, Results, Commit, Lanes, Memory, Words, Part, Parts, Resume, OnlyFailed, MaySkip];
        command.SetAction(RunAsync);
        return command.Parse(args).InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = TimeSpan.FromSeconds(30) });
    }

    private static async Task<int> RunAsync(ParseResult given, CancellationToken interrupted)
    {
        var results = Directory.CreateDirectory(given.GetRequiredValue(Results)).FullName;
        var ledger = new Ledger(Path.Combine(results, "results.jsonl"), given.GetRequiredValue(Commit));
        var since = given.GetValue(Resume) ? DateTimeOffset.MinValue : DateTimeOffset.UtcNow;
        var selected = await SelectAsync(given, ledger);
        var due = selected.Select(job => job.Only(test => ledger.Current(test, since)?.Outcome != Outcome.Passed)).OfType<Job>().ToList();
        Console.WriteLine($"{due.Sum(job => job.Cases.Count)} cases in {due.Count} jobs; commit {ledger.Commit}, TEST_SEED={Scale.Seed}");
        Environment.SetEnvironmentVariable("TEST_SEED", $"{Scale.Seed}");

        var approvedTimes = Path.Combine(Repository.Root, "tests", "Runner", "times.tsv");
        var times = new JobTimes(given.GetRequiredValue(TierName), approvedTimes, Path.Combine(results, "times.tsv"));
        await new Schedule(given.GetValue(Lanes), times).RunAsync(due, async job =>
        {
            if (interrupted.IsCancellationRequested)
            {
                return;
            }

            var place = job.Cases.Any(Plan.NeedsDisk) ? null : given.GetValue(Memory);
            var run = new JobRun(job, ledger, results, given.GetValue(MaySkip), place ?? Path.GetTempPath());
            if (await run.RunAsync(interrupted) is { } time)
            {
                times.Add(job, time);
            }
        });

        var summary = new Summary([.. selected.SelectMany(job => job.Cases)], test => ledger.Current(test, since));
        File.WriteAllLines(Path.Combine(results, "summary.txt"), summary.Lines.Prepend($"Commit {ledger.Commit}"));
        Console.WriteLine(string.Join('\n', summary.Lines));
        return summary.Failed == 0 ? 0 : 1;
    }

    private static async Task<List<Job>> SelectAsync(ParseResult given, Ledger ledger)
    {
        var lists = await Task.WhenAll(given.GetRequiredValue(Projects).Select(TestCase.ListAsync));
        var jobs = Plan.Jobs([.. lists.SelectMany(list => list)], given.GetRequiredValue(TierName), Scale.IsSoak);
        var words = given.GetValue(Words) ?? [];
        return [.. Plan.Part(jobs, given.GetValue(Part), given.GetValue(Parts)).Select(job => job.Only(IsWanted)).OfType<Job>()];

        bool IsWanted(TestCase test)
        {
            var isNamed = words.Length == 0 || words.Any(word => test.DisplayName.Contains(word, StringComparison.OrdinalIgnoreCase));
            var isLeftOut = given.GetValue(OnlyFailed) && ledger.Newest(test)?.Outcome == Outcome.Passed;
            return isNamed && !isLeftOut;
        }
    }
}
