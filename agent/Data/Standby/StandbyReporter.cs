using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Standby;

/// <summary>What a step of a standby's leader has worked with.</summary>
/// <param name="Channel">Null: no log is applied.</param>
/// <param name="Copy">Null: no copy is under way.</param>
/// <param name="IsAtEnd">No older log is left to apply, so all of the primary's present settings are the right ones.</param>
internal sealed record StandbyWork(ArchiveChannel? Channel, CopyJob? Copy, bool IsAtEnd);

/// <summary>On a standby's leader, after each step: takes over what the primary has sent, and reports the standby's status.</summary>
internal sealed class StandbyReporter(IStandbyNode node, NoteExchange notes, CancellationToken leads)
{
    /// <summary>A primary with a standby confirms more often than this that it is idle.</summary>
    private static readonly TimeSpan IdleFor = TimeSpan.FromSeconds(12);

    public SettingsFollower Settings { get; } = new(node, leads);

    public StopWordFollower StopWords { get; } = new(node, leads);

    public StandbyResult Complete(StandbyRecord record, StandbyResult result, StandbyWork work)
    {
        var note = notes.NoteOf(record);
        var cluster = node.View!.Configuration ?? new ConfigurationView();
        var mine = OwnSettings.Of(node);
        var plan = PlanOf(note?.Settings, mine, record, work);
        if (plan is not null)
        {
            Settings.Advance(plan, cluster);
        }

        var differences = plan?.Differences ?? [];
        var settingsRisk = Settings.IsAtWork ? null : PromotionRisks.OfSettings(differences, Settings.Refusal);
        work.Channel?.LacksSettings = settingsRisk is not null || Settings.IsAtWork;
        result = WithCause(result, work, settingsRisk);

        var proof = ProofOf(record, work);
        result = result with { Applied = WithoutProved(result.Applied, record, proof) };
        var wordsRisk = work.Copy is null ? StopWords.Risk : null;
        var zoneRisk = PromotionRisks.OfZone(note?.Settings, mine);
        var lasting = PromotionRisks.Joined(settingsRisk, zoneRisk, RowsRisk(result, work, proof), StopWords.HasFailed ? wordsRisk : null);
        var status = StatusOf(result, work, lasting) with
        {
            Risk = lasting ?? wordsRisk,
            EqualAt = proof is { Holds: true } ? proof.Begun : null,
            Settings = differences.IsEmpty ? null : [.. differences],
            Caveat = PromotionRisks.Caveat(note?.Settings, mine, differences),
            LacksWayBack = PromotionRisks.LacksWayBack(note?.Settings, mine),
        };
        notes.Report(record, status);

        var login = note?.Login;
        var otherUser = login is not null && login.User != node.ClientUser
            ? $"the primary's client-user is {Quoted.Of(login.User)}; set the same on each node of the standby"
            : null;
        return result with
        {
            Login = login is null || otherUser is not null ? null : node.Seal(login.Salt, login.Password),
            Inherited = IfNew(plan?.Inherited, record.Inherited),
            Progress = new StandbyProgress { Standbys = [status], OtherAuthority = note?.Authority, Problem = otherUser },
        };
    }

    private static SettingsTakeover? PlanOf(
        SideSettings? primary, SideSettings mine, StandbyRecord record, StandbyWork work)
    {
        if (primary is null)
        {
            return null;
        }

        var forData = work.IsAtEnd ? SettingsFollower.InForce(primary, mine) : work.Channel?.Awaited;
        return SettingsFollower.Plan(primary, mine, record.Inherited, forData);
    }

    private static ImmutableSortedDictionary<string, string>? IfNew(
        ImmutableSortedDictionary<string, string>? next,
        ImmutableSortedDictionary<string, string>? logged) =>
        next is not null && logged is not null && SettingValues.Same(next, logged) ? null : next;

    /// <summary>Once the logged position has dropped the statement, it needs no further proof.</summary>
    private static ArchivePosition? WithoutProved(
        ArchivePosition? applied, StandbyRecord record, ProofStatus? proof)
    {
        if (applied?.Numbered is not { } numbered)
        {
            return applied;
        }

        var wasProved = record.Position is { Numbered: null } logged && logged.Transactions.Contains(numbered.Transaction);
        return wasProved || PromotionRisks.IsProved(numbered, proof) ? applied with { Numbered = null } : applied;
    }

    private static string? RowsRisk(StandbyResult result, StandbyWork work, ProofStatus? proof) =>
        work.Copy is null ? PromotionRisks.OfRows(result.Applied?.Numbered, proof) : null;

    private static string Lateness(DateTimeOffset until, ArchiveChannel channel) => channel.HasBacklog
        ? $"the standby is behind, and has applied the commits up to {StandbyView.TextOf(until)}; if that lasts, give it larger machines"
        : $"the primary has archived nothing since {StandbyView.TextOf(until)}, not even that it is idle;"
            + " check it, and if it is lost, run 'mysqlha promote --accept-data-loss' on the standby";

    /// <summary>A log that waits for a setting goes on by itself. If it cannot, the settings say why.</summary>
    private StandbyResult WithCause(StandbyResult result, StandbyWork work, string? settingsRisk)
    {
        if (work.Channel is not { } channel || result.Break is not null)
        {
            return result;
        }

        var awaitsSetting = channel.Awaited is not null;
        if (settingsRisk is not null && result.Problem is not null)
        {
            return result with { Problem = awaitsSetting ? settingsRisk : PromotionRisks.Joined(result.Problem, settingsRisk) };
        }

        var goesOnSoon = awaitsSetting ? Settings.WasJustAtWork : work.IsAtEnd && Settings.IsAtWork;
        return goesOnSoon && settingsRisk is null ? result with { Problem = null, IsBehind = true } : result;
    }

    private ProofStatus? ProofOf(StandbyRecord record, StandbyWork work) =>
        node.View!.Backups?.Proof is { } proof && proof.IsAbout(record) && work.Copy is null ? proof : null;

    private StandbyStatus StatusOf(StandbyResult result, StandbyWork work, string? risk)
    {
        var until = result.Applied?.Until;
        var age = DateTimeOffset.UtcNow - until;
        var late = age > StandbyStatus.Late && work.Channel is { IsStarting: false } channel ? Lateness(until!.Value, channel) : null;

        // The servers restart with a copy, which applies their settings.
        var alarming = work.Copy is null ? risk : null;
        return new StandbyStatus(node.View!.ClusterId)
        {
            Until = until,
            Idle = work.Channel is { IsIdle: true } && age < IdleFor,
            Copying = work.Copy?.Doing,
            CopyRuns = work.Copy is { Problem: null },
            Problem = result.Problem ?? late ?? alarming ?? notes.Problem,
        };
    }
}
