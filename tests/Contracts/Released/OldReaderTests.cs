using System.Runtime.Loader;
using MySqlHa.Consensus;
using MySqlHa.Core;
using MySqlHa.Tests.Support;
using Xunit;
using Built = MySqlHa.Tests.Clusters.Rolling.Release;

namespace MySqlHa.Tests.Contracts.Released;

/// <summary>The newest release decodes the current agent's output: every kind that it knows, fully populated.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class OldReaderTests
{
    private delegate object Reader(ReadOnlySpan<byte> bytes);

    [Fact(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    public void A_released_agent_reads_current_messages()
    {
        var version = Release.Newest.Name;
        var folder = Built.All.Single(r => r.Version == version).Folder();
        var context = new AssemblyLoadContext(version);
        var files = Directory.GetFiles(folder, "mysqlha*.dll", new EnumerationOptions { MatchCasing = MatchCasing.CaseInsensitive });
        var agent = Array.ConvertAll(files, context.LoadFromAssemblyPath);
        Reader Of(string name) =>
            agent.Select(part => part.GetType(name)).First(t => t is not null)!.GetMethod("Decode")!.CreateDelegate<Reader>();
        var (frames, datagrams) = (Of("MySqlHa.Core.PeerCodec"), Of("MySqlHa.Gossip.GossipCodec"));

        Assert.NotNull(Refusal(frames, [3, .. """{"t":"no-such-kind"}"""u8]));
        Repository.None(
        [
            .. Refused(version, "sent/frames.txt", frames, bytes => bytes),
            .. Refused(version, "sent/datagrams.txt", datagrams, bytes => bytes),
            .. Refused(version, "stored/commands.txt", frames, InFrame),
        ]);
    }

    private static IEnumerable<string> Refused(string version, string file, Reader reader, Func<byte[], byte[]> sent)
    {
        var known = Sample.Parse(Release.Named(version).Lines(file)).Select(s => s.Kind).ToHashSet();
        return from today in Format.Of(file).Specimens()
               where today.WasReadable && known.Contains(today.Kind)
               let refusal = Refusal(reader, sent(today.Bytes))
               where refusal is not null
               select $"{today.Name}: the agent of {version} says: {refusal}";
    }

    private static string? Refusal(Reader reader, byte[] bytes)
    {
        try
        {
            _ = reader(bytes);
            return null;
        }
        catch (FormatException e)
        {
            return e.Message;
        }
    }

    /// <summary>Wraps a log command in the frame in which a follower receives it.</summary>
    private static byte[] InFrame(byte[] command) =>
        PeerCodec.Encode(new RaftFrame("c0ffee", new AppendRequest(9, 4, 3, [new LogEntry(5, 4, EntryKind.Command, command)], 4, 1)));
}
