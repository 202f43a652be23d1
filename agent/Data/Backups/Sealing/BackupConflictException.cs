namespace MySqlHa.Backups;

/// <summary>
/// An object that this cluster wants to write exists already with other content, for example because a copied machine writes there too.
/// </summary>
internal sealed class BackupConflictException(string name, string place) : Exception(
    $"'{name}' already exists with different content. Does a copy of this cluster write to"
    + $" {place} too? Nothing was overwritten;"
    + " give one of the two another address under 'backup: to:'");
