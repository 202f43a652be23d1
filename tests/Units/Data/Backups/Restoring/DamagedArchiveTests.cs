using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

/// <summary>
/// Each seed writes an archive, and damages or deletes objects of one kind. What is left is judged by the history itself.
/// </summary>
public sealed class DamagedArchiveTests
{
    [Fact]
    public Task A_bad_object_costs_only_what_it_holds() => PlayAsync(0, 16);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task A_bad_object_costs_only_what_it_holds_for_more_seeds() => PlayAsync(16, Scale.Of(nightly: 120, soak: 1032));

    private static async Task PlayAsync(int first, int count)
    {
        var failures = new List<string>();
        for (var seed = first; seed < first + count; seed++)
        {
            if (await Record.ExceptionAsync(new Trial(seed).RunAsync) is { } e)
            {
                failures.Add($"seed {seed}: {e}");
            }
        }

        Repository.None(failures);
    }

    private sealed class Trial(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly History _history = new();
        private readonly MemoryStorage _storage = MemoryStorage.Make();
        private readonly List<(string Id, int Second, GtidSet Held)> _copies = [];
        private readonly HashSet<string> _bad = [];

        private BackupVault Vault => field ??= new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "c");

        public async Task RunAsync()
        {
            await WriteAsync();
            var isSilent = Damage();

            // Before any survey, a restore has to find its way by itself.
            var near = _history.Log.Where(o => _bad.Contains(o.Name)).Select(o => SecondOf(o.Head.Until)).Take(1);
            var seconds = near.SelectMany(s => new[] { s - 4, s - 1, s, s + 1 }).Concat(_copies.Select(c => c.Second + 1))
                .Append(_random.Next(_history.Seconds)).Where(s => s >= 0).ToList();
            foreach (var second in seconds)
            {
                Assert.True(await RestoresAsync(History.At(second)) || !IsIntact(second), $"second {second} is refused");
            }

            var survey = await ArchiveSurvey.TakeAsync(new ArchiveReader(Vault), isSilent ? _ => true : null, default);
            await survey.RecordAsync(default);
            var periods = (await ArchiveSurvey.TakeAsync(new ArchiveReader(Vault) { RequestLimit = 0 }, null, default)).Periods();
            Assert.All(
                seconds.Where(IsIntact).Select(s => History.At(s)), at => Assert.Contains(periods, p => p.From <= at && at <= p.Until));
            foreach (var moment in periods.SelectMany(p => new[] { p.From, p.Until, p.From + ((p.Until - p.From) * _random.NextDouble()) }))
            {
                Assert.True(await RestoresAsync(moment), $"{moment:O} is promised and refused");
            }

            await ContinueAsync(survey);
        }

        private static int SecondOf(DateTimeOffset time) => (int)(time - History.Begin).TotalSeconds;

        private async Task WriteAsync()
        {
            for (var (step, epoch) = (0, 1); step < 300; step++, epoch += _random.Next(80) == 0 && epoch < 8 ? 1 : 0)
            {
                _history.Seconds++;
                _ = step > 0 && _random.Next(15) == 0 ? _history.CommitLarge(epoch, _random.Next(2, 7))[0]
                    : _history.Commit(epoch, _random.Next(3));
                if (step % 100 == 0)
                {
                    _copies.Add((await MadeUpBackups.CopyAsync(Vault, History.At(_history.Seconds), _history.Held, 3), _history.Seconds,
                        _history.Held));
                }
            }

            var until = History.Begin;
            foreach (var one in _history.Log)
            {
                // As the archiver does it, only the last part of a transaction moves the time on.
                until = one.Head is { Part: not null, Holds.IsEmpty: true } ? until : one.Head.Until;
                var events = one.Head.Part is null ? MadeUpBackups.Events(_history.TransactionsOf(one)) : new byte[1000];
                await Vault.WriteAsync(one.Name, LogObjectFormat.Write(new LogObject(one.Head with { Until = until }, events)), default);
            }

            _ = await KeptKey.QuestionAsync(Vault, "k", default);
            await ProofRecords.WriteAsync(
                Vault, new ProofRecord { Node = "n", Begun = until, Ended = until, Moment = until, Transactions = GtidSet.Empty }, default);
        }

        /// <summary>True: only reading shows the damage.</summary>
        private bool Damage()
        {
            var (log, copy) = (_history.Log.Select(o => o.Name).ToList(), _copies[_random.Next(3)].Id);
            var seam = Math.Max(1, log.FindLastIndex(name => ObjectNames.ReadLog(name)?.Number == 1));
            _bad.UnionWith((seed % 8) switch
            {
                0 => log.Take(1),
                1 => log.TakeLast(_random.Next(1, 4)),
                2 => _random.GetItems<string>([.. log], _random.Next(1, 4)),
                3 => log.Skip(_random.Next(log.Count - 50)).Take(_random.Next(2, 40)),
                4 => [log[seam - _random.Next(2)]],
                5 => [ObjectNames.Part(copy, _random.Next(3))],
                6 => [ObjectNames.Manifest(copy)],
                _ => _storage.Objects.Keys.Select(Vault.Relative).Where(name => name[0] is 'k' or 'p'),
            });
            foreach (var name in _bad.Select(name => $"c/{name}"))
            {
                var content = _storage.Objects[name];
                switch (seed / 8 % 3)
                {
                    case 0:
                        _ = _storage.Objects.Remove(name);
                        break;
                    case 1:
                        (_storage.Objects[name], _storage.Written[name]) = (content[.._random.Next(content.Length)], History.Begin);
                        break;
                    default:
                        content[_random.Next(content.Length)] ^= 4;
                        break;
                }
            }

            return seed / 8 % 3 == 2;
        }

        private bool IsSound(string copy) => !_bad.Any(name => name.Contains(copy, StringComparison.Ordinal));

        /// <summary>Whether a sound copy and sound objects lead up to an object that ends at this second or later.</summary>
        private bool IsIntact(int second) =>
            _history.Log.Select(o => SecondOf(o.Head.Until)).FirstOrDefault(s => s >= second) is > 0 and var end
            && _copies.Exists(copy => copy.Second <= second && IsSound(copy.Id)
                && !_history.Log.Any(o => _bad.Contains(o.Name) && SecondOf(o.Head.Until) is var at && at >= copy.Second && at <= end));

        /// <summary>Reads all that a restore would read. It has to be exactly what the cluster held, in order.</summary>
        private async Task<bool> RestoresAsync(DateTimeOffset moment)
        {
            var (reader, all) = (new ArchiveReader(Vault), _history.Log.SelectMany(o => _history.TransactionsOf(o)));
            try
            {
                return await reader.RestoreAsync(new RestorePoint.AtTime(moment), async plan =>
                {
                    _ = await RestoreEstimate.OfAsync(Vault, plan, directory: null, default); // reads all three parts
                    var log = await reader.LogOfAsync(plan, default).ToListAsync();
                    var wanted = all.Where(t => t.Committed <= moment).ToList();
                    Assert.Equal(History.Gtids(9, 1, 5).Union(History.SetOf(wanted)), plan.Transactions);
                    Assert.Equal(wanted.Where(IsReplayed), log.SelectMany(o => LogEvents.TransactionsOf(o.Name, o.Log)).Where(IsReplayed));
                    Assert.Empty(_history.Log.Where(o => o.Head.Part is { } part && plan.Replayed.Contains(GtidSet.Parse(part)))
                        .Select(o => o.Name).Except(log.Select(o => o.Name)));
                    return true;

                    bool IsReplayed(LoggedTransaction one) => plan.Replayed.Contains(one.Source, one.Number);
                }, default);
            }
            catch (RestoreRefusedException)
            {
                return false;
            }
        }

        /// <summary>A leader without binary logs goes on archiving, a copy is made if one is due, and the retention runs.</summary>
        private async Task ContinueAsync(ArchiveSurvey survey)
        {
            var (now, epoch) = (History.At(_history.Seconds + 100), _history.Log[^1].Head.Epoch + (seed % 3));
            var archiver = new LogArchiver(Vault, new LogCutter(""), epoch, "8.4.7", TimeProvider.System) { Timeout = TimeSpan.Zero };
            await archiver.ArchiveAsync(new Executed(_history.Held, _history.Held), now, default);
            Assert.True(_history.Held.Contains(await ArchiveEnd.RequiredAsync(Vault, epoch, default)));
            Assert.NotNull(await KeptKey.QuestionAsync(Vault, "k", default));
            Assert.Equal(seed % 8 == 7, await ProofRecords.NewestAsync(Vault, default) is null);

            // Without its manifest a copy does not exist, so the next one is due by its age.
            var hasManifest = _storage.Objects.ContainsKey($"c/{ObjectNames.Manifest(_copies[^1].Id)}");
            Assert.True(survey.NeedsCopy || IsSound(_copies[^1].Id) || !hasManifest);
            if ((await ArchiveSurvey.TakeAsync(new ArchiveReader(Vault), null, default)).NeedsCopy)
            {
                _ = await MadeUpBackups.CopyAsync(Vault, now, _history.Held, 3);
            }

            Assert.False((await ArchiveSurvey.TakeAsync(new ArchiveReader(Vault), null, default)).NeedsCopy);
            var retired = await Retirement.RunAsync(new ArchiveReader(Vault), TimeSpan.FromDays(-1), default, now, default);
            Assert.True(retired is ( > 0, > 0) && await RestoresAsync(now), $"after {retired} were retired");
        }
    }
}
