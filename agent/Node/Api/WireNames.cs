using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>The names of states in documents for other programs. Published names never change.</summary>
internal static class WireNames
{
    /// <summary>As Habitat spells them.</summary>
    public static string OfHabitat(ElectionStatus status) => status switch
    {
        ElectionStatus.None => "None",
        ElectionStatus.Running => "ElectionInProgress",
        ElectionStatus.NoQuorum => "ElectionNoQuorum",
        ElectionStatus.Finished => "ElectionFinished",
        _ => throw new System.Diagnostics.UnreachableException($"{status}"),
    };

    /// <summary>camelCase, as in <c>/view</c>.</summary>
    public static string Of<T>(T state)
        where T : struct, Enum => JsonNamingPolicy.CamelCase.ConvertName(state.ToString());
}
