using System.Reflection;
using System.Reflection.Emit;
using MySqlHa.Core;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>
/// Which parts of a node use each other, by the compiled code. A part uses what its lambdas and its helper classes use. Messages, also
/// those of a node to itself, and the results of a part's own effects are inputs, and no uses.
/// </summary>
public sealed class NodePartsTests
{
    private static readonly Assembly Core = typeof(NodeCore).Assembly;
    private static readonly List<Instruction> Code = CompiledCode.In(Core);

    /// <summary>The classes that <see cref="NodeContext"/> and <see cref="NodeState"/> build.</summary>
    private static readonly HashSet<Type> Parts =
    [
        .. from one in Code
           where one.Code == OpCodes.Newobj.Value && one.By is ConstructorInfo && typeof(NodeState).IsAssignableFrom(one.By.DeclaringType)
           let type = one.Member.DeclaringType!
           where type.Assembly == Core && !type.IsPublic && !type.IsNested
           select type,
    ];

    private static readonly ILookup<Type, Type> Uses = (
        from one in Code
        let used = Outermost(one.Member as Type ?? one.Member.DeclaringType!)
        where used.Assembly == Core && !typeof(NodeState).IsAssignableFrom(used)
        select (By: Outermost(one.By.DeclaringType!), Used: used)).Distinct().ToLookup(use => use.By, use => use.Used);

    [Fact]
    public void The_largest_cycle_has_at_most_nine_parts()
    {
        var reached = Parts.ToDictionary(part => part, Reached);
        var largest = Parts.Select(part => reached[part].Where(other => reached[other].Contains(part)).ToList()).MaxBy(c => c.Count)!;

        Assert.InRange(Parts.Count, 46, int.MaxValue);
        Assert.Contains(typeof(ClusterController), largest);
        Assert.True(largest.Count <= 9, $"these parts use each other: {string.Join(", ", largest.Select(part => part.Name))}");
    }

    /// <summary>The compiled code does not tell what is behind either.</summary>
    [Fact]
    public void No_part_gets_another_through_a_delegate_or_an_interface() => Repository.None(
        from part in Parts
        let given = part.GetConstructors().SelectMany(constructor => constructor.GetParameters()).Select(one => one.ParameterType)
        from type in given.Concat(part.GetProperties().Where(one => one.CanWrite).Select(one => one.PropertyType))
        where type.IsInterface || type.IsSubclassOf(typeof(Delegate)) || type == typeof(NodePart)
        select $"{part.Name} takes a {type.Name}: pass the part itself");

    [Fact]
    public void Each_part_that_advances_is_listed_once()
    {
        var options = new CoreOptions
        {
            Self = default,
            Name = "a",
            Address = new("10.0.0.1"),
            Group = new("default"),
            Seeds = [],
            Voters = 3,
            Timing = Model.Timing.Balanced,
            BootId = "boot",
            NewClusterId = "cluster",
            NewClusterSecret = "secret",
        };
        var restored = new CoreRestored(Consensus.RaftPersistent.Initial, Failover.LocalRecord.Initial, default, default);
        var listed = new NodeContext(options, restored, new Random(1), default, (_, _) => { }).Parts.Select(part => part.GetType().Name);

        Assert.Equal(Core.GetTypes().Where(type => type.IsSubclassOf(typeof(NodePart))).Select(type => type.Name).Order(), listed.Order());
    }

    private static Type Outermost(Type type) => type.DeclaringType is { } outer ? Outermost(outer) : type;

    private static HashSet<Type> Reached(Type part)
    {
        var reached = new HashSet<Type>();
        for (var open = new Stack<Type>([part]); open.TryPop(out var type);)
        {
            Uses[type].Where(reached.Add).ToList().ForEach(open.Push);
        }

        reached.IntersectWith(Parts);
        return reached;
    }
}
