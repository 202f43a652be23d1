using System.Globalization;
using MySqlHa.Core;
using MySqlHa.Gossip;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>
/// Feeds mutated samples to the parsers. Each must accept the input or throw its own refusal, and allocate little memory.
/// For a longer run: <c>FUZZ_RUNS=1000000 FUZZ_SEED=7 ./test Fuzz</c>.
/// </summary>
public sealed class FuzzTests(ITestOutputHelper output)
{
    internal static int Runs => Number("FUZZ_RUNS", 10_000);

    internal static int Seed => Number("FUZZ_SEED", 1);

    public static TheoryData<string> Names => [.. FuzzTargets.All.Select(t => t.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Mutated_input_is_accepted_or_refused_cleanly(string name)
    {
        var broken = FuzzTargets.All.Single(t => t.Name == name).FindFailure(Seed, Runs);
        Assert.True(broken is null, broken);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void Valid_samples_are_accepted(string name)
    {
        var target = FuzzTargets.All.Single(t => t.Name == name);
        Assert.NotEmpty(target.Samples);
        Assert.All(target.Samples, target.Read);
    }

    [Fact]
    public void The_fuzzer_detects_a_faulty_reader()
    {
        byte[] sample = [4, 1, 2, 3, 4];
        var trusting = new FuzzTarget("trusting", [sample], bytes => _ = bytes.AsSpan(1, bytes[0]).ToArray(), _ => false);
        Assert.Contains("ArgumentOutOfRange", trusting.FindFailure(Seed, 1_000), StringComparison.Ordinal);
        var greedy = new FuzzTarget("greedy", [sample], bytes => _ = new byte[bytes.Length > 4 ? bytes[4] * 1_000_000 : 0], _ => false);
        Assert.Contains("of memory", greedy.FindFailure(Seed, 1_000), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(5_000_000, 1, false)]
    [InlineData(5_000_000, 2, true)]
    [InlineData(50_000_000, 1, true)]
    public void Only_a_small_allocation_at_the_first_use_may_exceed_the_limit(int size, int times, bool fails)
    {
        var target = new FuzzTarget("lazy", [[1, 2, 3]], _ => GC.KeepAlive(new byte[times-- > 0 ? size : 0]), _ => false);
        Assert.Equal(fails, target.FindFailure(Seed, 10) is not null);
    }

    /// <summary>
    /// A peer has the ring key, so its messages are accepted. A faulty peer, or one of another version, may send any decodable message, and
    /// that must not crash an agent. The cluster's guarantees are not checked, because they do not cover members that lie.
    /// </summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public void No_message_from_a_member_crashes_an_agent()
    {
        var changed = 0;
        for (var seed = Seed; seed < Seed + Scale.Of(nightly: 8, soak: 40) || changed < Runs / 10; seed++)
        {
            var random = new Random(seed);
            var script = new Script(3, seed, mutation: null, verbose: false);
            script.Found();
            script.World.Wire = frame => Garble(frame, random, PeerCodec.Encode, bytes => PeerCodec.Decode(bytes), ref changed);
            script.World.Air = datagram => Garble(datagram, random, GossipCodec.Encode, bytes => GossipCodec.Decode(bytes), ref changed);
            try
            {
                script.For(3);
            }
            catch (ScriptOver)
            {
                // A checker found a violation, which false messages can cause.
            }
            catch (InvalidOperationException e) when (e.Message.Contains("is committed here", StringComparison.Ordinal))
            {
                // With two conflicting histories, continuing could lose committed data. The agent stops and reports the reason.
            }
            catch (Exception e) when (e is not ScriptStuck)
            {
                Assert.Fail($"seed {seed}: {e}");
            }
        }

        output.WriteLine($"{changed} messages were changed and could be decoded");
    }

    private static T? Garble<T>(T message, Random random, Func<T, byte[]> encode, Func<byte[], T> decode, ref int changed)
        where T : class
    {
        if (random.Next(10) != 0)
        {
            return message;
        }

        var mutator = new Mutator(random.Next(), [encode(message)]);
        for (var attempt = 0; attempt < 20; attempt++)
        {
            try
            {
                var garbled = decode(mutator.Next());
                changed++;
                return garbled;
            }
            catch (FormatException)
            {
                // The agent would drop this message. Try another mutation.
            }
        }

        return null;
    }

    private static int Number(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), CultureInfo.InvariantCulture, out var n) ? n : otherwise;
}
