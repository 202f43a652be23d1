using System.Reflection;
using System.Reflection.Emit;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Contracts.Conventions;

/// <summary>An instruction that refers to a type or a member.</summary>
internal sealed record Instruction(MethodBase By, short Code, MemberInfo Member);

/// <summary>Reads the instructions of assemblies.</summary>
internal static class CompiledCode
{
    private static readonly Dictionary<short, OperandType> Operands = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value, code => code.OperandType);

    private static readonly Lazy<List<Instruction>> OfAgent = new(() => [.. ShippedAssemblies().SelectMany(In)]);

    /// <summary>Those of all projects of the agent.</summary>
    public static IReadOnlyList<Instruction> Shipped => OfAgent.Value;

    public static List<Instruction> In(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        var module = assembly.ManifestModule;
        var uses = new List<Instruction>();
        foreach (var handle in metadata.MethodDefinitions)
        {
            var address = metadata.GetMethodDefinition(handle).RelativeVirtualAddress;
            if (address == 0)
            {
                continue;
            }

            var method = module.ResolveMethod(MetadataTokens.GetToken(handle))!;
            var ofType = method.DeclaringType?.GetGenericArguments();
            var ofMethod = method.IsGenericMethod ? method.GetGenericArguments() : null;
            foreach (var (code, token) in Tokens(file.GetMethodBody(address).GetILReader()))
            {
                uses.Add(new Instruction(method, code, module.ResolveMember(token, ofType, ofMethod)!));
            }
        }

        return uses;
    }

    private static IEnumerable<Assembly> ShippedAssemblies() =>
        from file in Repository.Tracked
        where file.StartsWith("agent/", StringComparison.Ordinal) && file.EndsWith(".csproj", StringComparison.Ordinal)
        select Assembly.Load(file == "agent/agent.csproj" ? "mysqlha" : $"MySqlHa.{Path.GetFileNameWithoutExtension(file)}");

    private static List<(short Code, int Token)> Tokens(BlobReader body)
    {
        var tokens = new List<(short, int)>();
        while (body.RemainingBytes > 0)
        {
            var first = body.ReadByte();
            var code = first == 0xFE ? unchecked((short)(0xFE00 | body.ReadByte())) : first;
            var operand = Operands[code];
            if (operand is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineType or OperandType.InlineTok)
            {
                tokens.Add((code, body.ReadInt32()));
                continue;
            }

            var length = operand switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => body.ReadInt32() * 4,
                _ => 4,
            };
            body.Offset += length;
        }

        return tokens;
    }
}
