namespace MySqlHa.Importing;

/// <summary>The numbers of MySQL's errors and warnings that an import tells apart.</summary>
internal static class ServerErrors
{
    public const int SchemaExists = 1007;
    public const int SchemaIsGone = 1008;
    public const int SchemaDenied = 1044;
    public const int NoSchemaSelected = 1046;
    public const int NullNotAllowed = 1048;
    public const int TableExists = 1050;
    public const int NameTooLong = 1059;
    public const int Duplicate = 1062;
    public const int Syntax = 1064;
    public const int InvalidDefault = 1067;
    public const int KeyTooLong = 1071;
    public const int AutoIncrementWithoutKey = 1075;
    public const int BlobWithDefault = 1101;
    public const int WrongSchemaName = 1102;
    public const int WrongTableName = 1103;
    public const int TableFull = 1114;
    public const int UnknownCharacterSet = 1115;
    public const int RowTooLarge = 1118;
    public const int TableDenied = 1142;
    public const int BlobKeyWithoutLength = 1170;
    public const int UnknownVariable = 1193;
    public const int PrivilegeNeeded = 1227;
    public const int WrongValueForVariable = 1231;
    public const int CollationOfOtherCharacterSet = 1253;
    public const int NullBecameDefault = 1263;
    public const int OutOfRange = 1264;
    public const int Truncated = 1265;
    public const int UnknownCollation = 1273;
    public const int WrongValue = 1292;
    public const int UnknownTimeZone = 1298;
    public const int InvalidTimestamp = 1299;
    public const int RoutineExists = 1304;
    public const int UnknownRoutine = 1305;
    public const int TriggerExists = 1359;
    public const int WrongValueForColumn = 1366;
    public const int DataTooLong = 1406;
    public const int EventExists = 1537;
    public const int IndexColumnTooLong = 1709;
    public const int FunctionInDefault = 3770;
    public const int NonUniqueParent = 6125;
}
