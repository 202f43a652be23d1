using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Nodes;
using Moq;
using MySqlHa.Infra.Census;
using MySqlHa.Machines.Engine;
using MySqlHa.Tests.Infra.DayTwo.Model;

namespace MySqlHa.Tests.Infra.Cli;

/// <summary>Answers for machines that never boot: each command succeeds, and the first node leads.</summary>
public class Unbooted : DispatchProxy
{
    /// <param name="type">The interface ICensus of any release.</param>
    internal static object Census(Type type)
    {
        if (type != typeof(ICensus))
        {
            // The proxies of one class share a generated assembly, which cannot refer to two assemblies of the same name.
            var release = AssemblyLoadContext.GetLoadContext(type.Assembly)!;
            var ownCopy = release.LoadFromAssemblyPath(typeof(Unbooted).Assembly.Location);
            return Create(type, ownCopy.GetType(typeof(Unbooted).FullName!)!);
        }

        var today = new Mock<ICensus>();
        _ = today.Setup(c => c.LeaderAsync(It.IsAny<IReadOnlyList<CensusNode>>(), It.IsAny<TimeSpan>()))
            .ReturnsAsync((IReadOnlyList<CensusNode> nodes, TimeSpan _) => nodes[0]);
        _ = today.Setup(c => c.PendingRebootsAsync(It.IsAny<IReadOnlyList<CensusNode>>())).ReturnsAsync([]);
        return today.Object;
    }

    internal static Dictionary<string, IProvider> Providers(Func<string, IProvider> ofAws)
    {
        var commands = new Mock<IProvider>();
        _ = commands.Setup(c => c.MustReplace("triggers", It.IsAny<ResourceState>(), It.IsAny<JsonObject>())).Returns(true);
        _ = commands.Setup(c => c.CreateAsync(It.IsAny<string>(), It.IsAny<JsonObject>(), It.IsAny<StateFile>(), default))
            .ReturnsAsync(() => ($"{Guid.NewGuid()}", Printed()));
        _ = commands.Setup(c => c.CreateAsync(It.IsRegex("backup-key-now$"), It.IsAny<JsonObject>(), It.IsAny<StateFile>(), default))
            .ReturnsAsync(() => ($"{Guid.NewGuid()}", new JsonObject { ["stdout"] = $"MYSQLHA-BACKUP-KEY-1 {Guid.NewGuid()}" }));
        _ = commands.Setup(c => c.UpdateAsync(It.IsAny<ResourceState>(), It.IsAny<JsonObject>(), default)).ReturnsAsync(Printed);
        _ = commands.Setup(c => c.Foreseen(It.IsAny<ResourceState>())).Returns(() => []);
        _ = commands.Setup(c => c.ReadAsync(It.IsAny<ResourceState>())).ReturnsAsync((ResourceState old) => old);
        var all = Types.OfAws.ToDictionary(type => type, ofAws);
        all[Types.LocalCommand] = new LocalCommandProvider(new EngineLog(TextWriter.Null));
        all[Types.RemoteCommand] = all[Types.Copy] = commands.Object;
        return all;

        static JsonObject Printed() => new() { ["stdout"] = $"{Guid.NewGuid()}" };
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) =>
        Task.FromResult((dynamic)((IEnumerable<object>)args![0]!).First());
}
