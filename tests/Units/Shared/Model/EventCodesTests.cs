using System.Text.RegularExpressions;
using MySqlHa.Gossip;
using MySqlHa.Model;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed partial class EventCodesTests
{
    /// <summary>Scans the core's source for literals in the first argument of each call that creates an event.</summary>
    [Fact]
    public void The_list_of_event_codes_matches_the_source()
    {
        var emitted =
            from file in Repository.Sources.Where(f => f.StartsWith("agent/Decisions/Core/", StringComparison.Ordinal))
            from made in EventCall().Matches(string.Join('\n', Repository.Lines(file)))
            from code in Literal().Matches(made.Groups[1].Value)
            from whole in code.Groups[1].Value == "member-"
                ? Enum.GetNames<MemberStatus>().Select(s => "member-" + s.ToLowerInvariant())
                : [code.Groups[1].Value]
            select whole;

        // Maintenance tasks on the leader's server define their own event codes.
        string[] taskFiles =
        [
            "agent/Data/Backups/Keeping/BackupProving.cs",
            "agent/Data/Backups/Keeping/BaseCopying.cs",
            "agent/Data/Standby/ArchiveChannel.cs",
            "agent/Data/Verification/AlteredTables.cs",
            "agent/Data/Verification/LeaderStopWords.cs",
            "agent/Data/Verification/NumberedIds.cs",
            "agent/Data/Verification/Verifier.cs",
            "agent/Mysql/Administration/Accounts/AccountGate.cs",
            "agent/Mysql/Administration/Accounts/AccountKeeper.cs",
            "agent/Mysql/Administration/Accounts/ChangeReaders.cs",
            "agent/Mysql/Administration/Activity/LeaderNotices.cs",
            "agent/Mysql/Administration/Activity/ReadLockWatch.cs",
            "agent/Mysql/Administration/Activity/RefusedReaders.cs",
            "agent/Mysql/Replication/LogPurging.cs",
            "agent/Node/Runtime/Effects/DataEffects.cs",
            "agent/Node/Runtime/Mysqld/MysqldHost.cs",
            "agent/Node/Runtime/Proxies/SuspectEvents.cs",
            "agent/Node/Runtime/Upkeep/EngineUpkeep.cs",
            "agent/Node/Runtime/Upkeep/EventUpkeep.cs",
        ];
        var keeper = string.Join('\n', taskFiles.SelectMany(Repository.Lines));
        var accounts = EventReason().Matches(keeper).Select(m => m.Groups[1].Value);
        Assert.Equal(emitted.Concat(accounts).Distinct().Order(StringComparer.Ordinal), EventCodes.All.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"\b(?:Event|Agreed)\(\s*([^,]*)")]
    private static partial Regex EventCall();

    // Matches reasons that become events, not answers to operators.
    [GeneratedRegex(@"(?<!(?:Done|Refused), )new Reason\(\s*""([a-z-]+)""")]
    private static partial Regex EventReason();

    [GeneratedRegex("\"([a-z-]+)\"")]
    private static partial Regex Literal();
}
